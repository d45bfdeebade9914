package io.lockstep.cli.data;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.Bytes;
import io.lockstep.client.HttpApi;
import io.lockstep.client.Json;
import io.lockstep.client.KeyValue;
import io.lockstep.client.Revert.Action;
import io.lockstep.client.Revert.Difference;
import io.lockstep.client.Stamp;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The preview of a revert. It keeps the node's response, which {@code -o json} prints. */
record RevertPreview(HttpApi api, Bytes prefix, Json json) {
  private static final String ROUTE = "/v1/revert/";

  static RevertPreview read(HttpApi api, Bytes prefix, PastPoint to, int limit) {
    ApiRequest request = KeyRequests.of(ApiRequest::get, ROUTE, prefix).query("limit", limit);
    return new RevertPreview(
        api, prefix, api.call(to.addTo(request, "to_revision", "to_time")).json());
  }

  long toRevision() {
    return json.number("to_revision");
  }

  long count(Action action) {
    return json.number(
        switch (action) {
          case CREATE -> "created";
          case UPDATE -> "updated";
          case DELETE -> "deleted";
          case SKIP -> "skipped";
        });
  }

  List<Difference> differences() {
    return json.list("changes").stream().map(RevertPreview::difference).toList();
  }

  /** Applies the revert, and returns the response. */
  Json submit() {
    Json wanted =
        Json.object()
            .put("to_revision", toRevision())
            .put("preview_revision", json.number("revision"));
    ApiRequest request = KeyRequests.of(ApiRequest::post, ROUTE, prefix).body(wanted);
    return api.call(request.query("all", prefix.size() == 0 ? true : null)).json();
  }

  private static Difference difference(Json change) {
    Bytes key = Fields.bytes(change, "key");
    return new Difference(
        Action.valueOf(change.text("action").toUpperCase(Locale.ROOT)),
        key,
        field(change, "current").map(state -> keyValue(key, state)),
        field(change, "target").map(state -> keyValue(key, state)));
  }

  private static KeyValue keyValue(Bytes key, Json state) {
    Optional<String> author = field(state, "author").map(Json::asText);
    return new KeyValue(
        key,
        Fields.bytes(state, "value"),
        state.text("content_type", "text/plain; charset=utf-8"),
        state.number("create_revision"),
        state.number("mod_revision"),
        state.number("version"),
        field(state, "lease").map(Json::asText),
        field(state, "time").map(time -> new Stamp(Instant.parse(time.asText()), author)));
  }

  private static Optional<Json> field(Json object, String name) {
    return object.has(name) ? Optional.of(object.get(name)) : Optional.empty();
  }
}
