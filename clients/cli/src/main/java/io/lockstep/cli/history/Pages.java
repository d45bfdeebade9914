package io.lockstep.cli.history;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.HttpApi;
import io.lockstep.client.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads all pages of a list of the HTTP API. */
public final class Pages {
  private static final int PAGE_MAX = 1_000;

  private Pages() {}

  /**
   * Follows the pages until it has {@code limit} changes. Returns them in the form of one page,
   * whose field {@code more} is true only if a further change exists.
   */
  static Json readChanges(HttpApi api, Supplier<ApiRequest> request, int limit) {
    return readChanges(api, request, null, limit);
  }

  /** Begins after the position {@code after}, unless that is null. */
  static Json readChanges(
      HttpApi api, Supplier<ApiRequest> request, @Nullable String after, int limit) {
    List<Json> changes = new ArrayList<>();
    boolean complete = true;
    long hidden = 0;

    Json page;
    do {
      long wanted = Math.min(PAGE_MAX, limit + 1L - changes.size());
      page = api.call(request.get().query("limit", wanted).query("after", after)).json();
      changes.addAll(page.list("changes"));
      complete &= page.flag("complete");
      hidden += page.number("hidden", 0);
      after = page.flag("more") ? page.text("next") : null;
    } while (after != null && changes.size() <= limit);
    page.fields().remove("next");
    return page.put("changes", changes.subList(0, Math.min(limit, changes.size())))
        .put("more", changes.size() > limit)
        .put("hidden", page.has("hidden") ? hidden : null)
        .put("complete", complete);
  }

  /** The first change after a point, if there is one. */
  public static Optional<Json> firstChangeAfter(
      HttpApi api, Supplier<ApiRequest> request, PastPoint point) {
    Json page = readChanges(api, () -> point.addTo(request.get(), "since", "since_time"), 1);
    point.refuseIfMeantAsTime(page);
    return page.list("changes").stream().findFirst();
  }
}
