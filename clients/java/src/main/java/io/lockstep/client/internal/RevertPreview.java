package io.lockstep.client.internal;

import io.lockstep.client.Bytes;
import io.lockstep.client.Json;
import io.lockstep.client.Revert;
import java.util.List;
import java.util.Locale;

/** The response of {@code GET /v1/revert}, which can apply itself. */
final class RevertPreview implements Revert {
  private static final String ROUTE = "/v1/revert/";

  private final Api api;
  private final Bytes prefix;
  private final Json body;

  /**
   * Reads a preview.
   *
   * @param to the parameter {@code to_revision} or {@code to_time}
   * @param limit the most differences to read
   */
  RevertPreview(Api api, Bytes prefix, RequestOption to, int limit) {
    this.api = api;
    this.prefix = prefix;
    Request request = KeyJson.request(Request::get, ROUTE, prefix).query("limit", limit);
    this.body = api.call(to.addTo(request)).json();
  }

  @Override
  public long toRevision() {
    return body.number("to_revision");
  }

  @Override
  public List<Difference> differences() {
    return body.list("changes").stream().map(RevertPreview::difference).toList();
  }

  private static Difference difference(Json change) {
    Bytes key = KeyJson.name(change, "key");
    return new Difference(
        Action.valueOf(change.text("action").toUpperCase(Locale.ROOT)),
        key,
        KeyJson.nested(key, change, "current"),
        KeyJson.nested(key, change, "target"));
  }

  @Override
  public long count(Action action) {
    return body.number(
        switch (action) {
          case CREATE -> "created";
          case UPDATE -> "updated";
          case DELETE -> "deleted";
          case SKIP -> "skipped";
        });
  }

  @Override
  public long apply() {
    Json wanted =
        Json.object()
            .put("to_revision", toRevision())
            .put("preview_revision", body.number("revision"));
    Request request = KeyJson.request(Request::post, ROUTE, prefix).body(wanted);
    return api.call(request.query("all", prefix.size() == 0 ? true : null))
        .json()
        .number("revision");
  }
}
