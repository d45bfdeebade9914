package io.lockstep.client.internal;

import io.lockstep.client.Bytes;
import io.lockstep.client.History;
import io.lockstep.client.Json;
import io.lockstep.client.Stamp;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the pages of {@code /v1/changes}. */
final class HistoryRequest implements History {
  private static final int PAGE_MAX = 1_000;

  private final Api api;
  private final RequestOption option;
  private final Selection selection;

  private record Selection(
      Bytes key, boolean prefix, @Nullable RequestOption since, String order) {}

  record Pages<T>(List<T> entries, boolean more, boolean complete, long oldestRevision) {}

  /** The option, such as a consistency or a kind, goes into the request of each page. */
  HistoryRequest(Api api, RequestOption option, Bytes key) {
    this(api, option, new Selection(key, false, null, "oldest"));
  }

  private HistoryRequest(Api api, RequestOption option, Selection selection) {
    this.api = api;
    this.option = option;
    this.selection = selection;
  }

  @Override
  public HistoryRequest prefix() {
    return with(true, selection.since(), selection.order());
  }

  @Override
  public HistoryRequest since(Instant time) {
    return since(RequestOption.parameter("since_time", time.truncatedTo(ChronoUnit.MILLIS)));
  }

  @Override
  public HistoryRequest since(long revision) {
    return since(RequestOption.parameter("since", revision));
  }

  private HistoryRequest since(RequestOption start) {
    return with(selection.prefix(), start, selection.order());
  }

  @Override
  public HistoryRequest newestFirst() {
    return with(selection.prefix(), selection.since(), "newest");
  }

  private HistoryRequest with(boolean prefix, @Nullable RequestOption since, String order) {
    return new HistoryRequest(api, option, new Selection(selection.key(), prefix, since, order));
  }

  @Override
  public Result read(int limit) {
    Pages<Entry> pages = readPages(limit, HistoryRequest::entry);
    return new Result(pages.entries, pages.more, pages.complete, pages.oldestRevision);
  }

  <T> Pages<T> readPages(int limit, Function<Json, T> convert) {
    if (limit < 1) {
      throw new IllegalArgumentException("A limit is at least 1, not " + limit + ".");
    }
    List<T> entries = new ArrayList<>();
    boolean complete = true;
    String after = null;
    Json page;
    do {
      // One more than the limit shows whether a further change exists.
      long wanted = Math.min(PAGE_MAX, limit + 1L - entries.size());
      page = api.call(request().query("limit", wanted).query("after", after)).json();
      page.list("changes").forEach(change -> entries.add(convert.apply(change)));
      complete &= page.flag("complete");
      after = page.flag("more") ? page.text("next") : null;
    } while (after != null && entries.size() <= limit);
    return new Pages<>(
        entries.stream().limit(limit).toList(),
        entries.size() > limit,
        complete,
        page.number("oldest_revision"));
  }

  private Request request() {
    Request request =
        KeyJson.request(Request::get, "/v1/changes/", selection.key())
            .query("prefix", selection.prefix())
            .query("order", selection.order());
    RequestOption since = selection.since();
    return option.addTo(since == null ? request : since.addTo(request));
  }

  private static Entry entry(Json change) {
    Optional<Stamp> stamp = KeyJson.stamp(change);
    return new Entry(change.number("revision"), stamp, KeyJson.change(change, stamp));
  }
}
