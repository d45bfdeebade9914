package io.lockstep.cli.keys;

import io.lockstep.cli.common.Fields;
import io.lockstep.cli.common.KeyRequests;
import io.lockstep.cli.common.Times;
import io.lockstep.cli.history.PastPoint;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The preview of a revert or an undo.
 *
 * @param json has the fields of the node's preview; {@code -o json} prints it
 * @param heading names the earlier state for people
 * @param skipReason why a key with a lease is skipped
 * @param warning null if the changes fit the limits of the cluster
 * @param submit applies the changes, and returns the totals and the new revision
 */
record RevertPreview(
    Json json,
    String heading,
    String skipReason,
    @Nullable Warning warning,
    Supplier<Json> submit) {
  private static final String ROUTE = "/v1/revert/";
  private static final String LEASE_ENDED = "its lease has ended, so it cannot be restored";

  /**
   * Names a limit that slows the changes, or that they do not fit.
   *
   * @param refuses whether the command must not begin, because it would stop halfway
   */
  record Warning(String text, boolean refuses) {}

  static RevertPreview ofPrefix(HttpApi api, Bytes prefix, PastPoint to, int limit, Times times) {
    ApiRequest read = KeyRequests.of(ApiRequest::get, ROUTE, prefix).query("limit", limit);
    Json json = api.call(to.addTo(read, "to_revision", "to_time")).json();
    Json wanted =
        Json.object()
            .put("to_revision", json.number("to_revision"))
            .put("preview_revision", json.number("revision"));
    ApiRequest apply =
        KeyRequests.of(ApiRequest::post, ROUTE, prefix)
            .query("all", prefix.size() == 0 ? true : null)
            .body(wanted);
    String asked = to.value() instanceof Long ? "" : ", the state of " + to.text();
    String heading = "Revert to " + revision(json, "to_revision", "to_time", times) + asked;
    return new RevertPreview(json, heading, LEASE_ENDED, null, () -> api.call(apply).json());
  }

  static RevertPreview ofRevision(HttpApi api, long revision, int limit, Times times) {
    String target = "/v1/undo/" + revision;
    Json json = api.call(ApiRequest.get(target).query("limit", limit)).json();
    return ofUndo(json, times, null, () -> api.call(ApiRequest.post(target)).json());
  }

  static RevertPreview ofUndo(
      Json json, Times times, @Nullable Warning warning, Supplier<Json> submit) {
    String author = json.has("author") ? " by " + json.text("author") : "";
    String steps = json.has("steps") ? ", in " + json.number("steps") + " steps" : "";
    String heading = "Undo " + revision(json, "undo_revision", "time", times) + author + steps;
    return new RevertPreview(json, heading, LEASE_ENDED, warning, submit);
  }

  /** Names a revision, and its time if that is known. */
  static String revision(Json json, String field, String timeField, Times times) {
    String time = json.has(timeField) ? " of " + Fields.time(json, timeField, times) : "";
    return "revision " + json.number(field) + time;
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

  /** Why the key at this position of {@link #differences} is skipped. */
  String reasonToSkip(int position) {
    return json.list("changes").get(position).text("reason", "").equals("key-changed")
        ? "it has changed since, so it stays as it is"
        : skipReason;
  }

  List<Difference> differences() {
    return json.list("changes").stream().map(RevertPreview::difference).toList();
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
        state.text("content_type", KeyOutput.TEXT),
        state.number("create_revision", 0),
        state.number("mod_revision", 0),
        state.number("version", 0),
        field(state, "lease").map(Json::asText),
        field(state, "time").map(time -> new Stamp(Instant.parse(time.asText()), author)));
  }

  private static Optional<Json> field(Json object, String name) {
    return object.has(name) ? Optional.of(object.get(name)) : Optional.empty();
  }
}
