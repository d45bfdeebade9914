package io.lockstep.frontend.request;

import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.watch.Event;
import java.util.Locale;

/** Writes the event of a group, for watches and for the history. */
public final class ShardFields {
  private ShardFields() {}

  /** Writes into an open object, which stays open. */
  public static JsonWriter write(JsonWriter json, Event.OfShard event) {
    json.field("type", event.change().name().toLowerCase(Locale.ROOT))
        .key("shard", event.group())
        .field("count", event.count());
    if (!event.worker().isEmpty()) {
      json.field("worker", event.worker());
    }
    LeaseId lease = event.lease();
    if (lease != null) {
      json.field("lease", lease.toString());
    }
    if (!event.shards().isEmpty() || event.change() == Event.ShardChange.AWAY) {
      json.name("shards").beginArray();
      event.shards().forEach(json::value);
      json.endArray();
    }
    if (event.change() == Event.ShardChange.GIVEN_BACK) {
      json.field("reason", event.reason());
    }
    return event.token() == 0 ? json : json.field("token", event.token());
  }
}
