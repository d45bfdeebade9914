package io.lockstep.client.internal;

import io.lockstep.client.ElectionInfo;
import io.lockstep.client.HolderInfo;
import io.lockstep.client.Json;
import io.lockstep.client.LeaseInfo;
import io.lockstep.client.LockInfo;
import io.lockstep.client.LockStatus;
import io.lockstep.client.SequenceInfo;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Reads the paged lists of the HTTP API. */
final class Listings {
  private Listings() {}

  /**
   * Returns the items in a field of all pages. Reads the first page now, and the others on demand.
   */
  static Stream<Json> items(Api api, Supplier<Request> request, String field) {
    return Stream.iterate(
            api.call(request.get()).json(),
            page -> !page.isNull(),
            page ->
                page.flag("more")
                    ? api.call(request.get().query("after", page.text("next"))).json()
                    : Json.NULL)
        .flatMap(page -> page.get(field).elements().stream());
  }

  static LockInfo lock(Json json) {
    return new LockInfo(
        KeyJson.name(json, "name"),
        holders(json).toList(),
        json.number("holder_count"),
        json.number("waiters"));
  }

  /** The response has the fields of an exclusive holder at its top level. */
  static LockStatus lockStatus(Json json) {
    boolean shared = json.text("mode", "").equals("shared");
    List<Json> holders = json.has("token") ? List.of(json) : json.list("holders");
    return new LockStatus(
        holders.stream().map(holder -> holder(holder, shared, "held_for_ms")).toList(),
        json.number("holder_count", holders.size()),
        json.list("queue").stream().map(Listings::waiter).toList(),
        json.number("queue_length"));
  }

  static ElectionInfo election(Json json) {
    boolean hasValue = json.has("value") || json.has("value_base64");
    return new ElectionInfo(
        KeyJson.name(json, "name"),
        holders(json).findFirst(),
        hasValue ? Optional.of(KeyJson.value(json)) : Optional.empty(),
        json.number("waiters"));
  }

  static LeaseInfo lease(Json json) {
    Map<String, String> labels = new LinkedHashMap<>();
    json.get("labels").fields().forEach((name, text) -> labels.put(name, text.asText()));
    return new LeaseInfo(
        json.text("id"),
        Duration.ofMillis(json.number("ttl_ms")),
        Duration.ofMillis(json.number("expires_in_ms")),
        json.number("key_count"),
        Collections.unmodifiableMap(labels));
  }

  static SequenceInfo sequence(Json json) {
    return new SequenceInfo(
        KeyJson.name(json, "name"),
        Long.parseLong(json.text("reserved_below")),
        id(json, "max"),
        switch (json.text("state", "")) {
          case "leaped" -> SequenceInfo.State.LEAPED;
          case "waiting" -> SequenceInfo.State.WAITING;
          default -> SequenceInfo.State.ACTIVE;
        },
        id(json, "backup_next"));
  }

  private static OptionalLong id(Json json, String field) {
    return json.has(field)
        ? OptionalLong.of(Long.parseLong(json.text(field)))
        : OptionalLong.empty();
  }

  private static Stream<HolderInfo> holders(Json json) {
    return json.list("holders").stream()
        .map(holder -> holder(holder, holder.text("mode").equals("shared"), "held_ms"));
  }

  private static HolderInfo holder(Json json, boolean shared, String heldField) {
    return new HolderInfo(
        json.text("owner"),
        user(json),
        json.number("token"),
        json.text("lease"),
        shared,
        Duration.ofMillis(json.number(heldField)),
        Duration.ofMillis(json.number("expires_in_ms")));
  }

  private static LockStatus.Waiter waiter(Json json) {
    return new LockStatus.Waiter(
        json.text("owner"),
        user(json),
        json.text("mode").equals("shared"),
        Duration.ofMillis(json.number("age_ms")));
  }

  private static Optional<String> user(Json json) {
    return json.has("user") ? Optional.of(json.text("user")) : Optional.empty();
  }
}
