package io.lockstep.client.internal;

import io.lockstep.client.Bytes;
import io.lockstep.client.History;
import io.lockstep.client.Json;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the pages of {@code /v1/changes}. */
final class HistoryRequest implements History {
  private static final int PAGE_MAX = 1_000;

  private final Api api;
  private final RequestOption consistency;
  private final Selection selection;

  private record Selection(
      Bytes key, boolean prefix, @Nullable RequestOption since, String order) {}

  HistoryRequest(Api api, RequestOption consistency, Bytes key) {
    this(api, consistency, new Selection(key, false, null, "oldest"));
  }

  private HistoryRequest(Api api, RequestOption consistency, Selection selection) {
    this.api = api;
    this.consistency = consistency;
    this.selection = selection;
  }

  @Override
  public History prefix() {
    return with(true, selection.since(), selection.order());
  }

  @Override
  public History since(Instant time) {
    return since(RequestOption.parameter("since_time", time.truncatedTo(ChronoUnit.MILLIS)));
  }

  @Override
  public History since(long revision) {
    return since(RequestOption.parameter("since", revision));
  }

  private History since(RequestOption start) {
    return with(selection.prefix(), start, selection.order());
  }

  @Override
  public History newestFirst() {
    return with(selection.prefix(), selection.since(), "newest");
  }

  private History with(boolean prefix, @Nullable RequestOption since, String order) {
    return new HistoryRequest(
        api, consistency, new Selection(selection.key(), prefix, since, order));
  }

  @Override
  public Result read(int limit) {
    if (limit < 1) {
      throw new IllegalArgumentException("A limit is at least 1, not " + limit + ".");
    }
    List<Entry> entries = new ArrayList<>();
    boolean complete = true;
    String after = null;
    Json page;
    do {
      // One more than the limit shows whether a further change exists.
      long wanted = Math.min(PAGE_MAX, limit + 1L - entries.size());
      page = api.call(request().query("limit", wanted).query("after", after)).json();
      page.list("changes").forEach(change -> entries.add(entry(change)));
      complete &= page.flag("complete");
      after = page.flag("more") ? page.text("next") : null;
    } while (after != null && entries.size() <= limit);
    return new Result(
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
    return consistency.addTo(since == null ? request : since.addTo(request));
  }

  private static Entry entry(Json change) {
    return new Entry(
        change.number("revision"), KeyJson.stamp(change), KeyJson.change(change, change));
  }
}
