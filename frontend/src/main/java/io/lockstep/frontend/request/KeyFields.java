package io.lockstep.frontend.request;

import io.lockstep.kv.command.KeyMeta;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.Stamp;
import io.lockstep.kv.watch.Event;

/**
 * Writes the fields of a key. Their format is the same in the responses to reads and in watches.
 */
public final class KeyFields {
  /** The default content type. A key with this type is written without the field. */
  public static final String TEXT = "text/plain; charset=utf-8";

  private KeyFields() {}

  /** Writes the value and metadata of a key into an open object. */
  public static JsonWriter write(JsonWriter json, KeyRecord record) {
    write(json.content(record.value()), record.meta());
    if (!record.contentType().equals(TEXT)) {
      json.field("content_type", record.contentType());
    }
    return json;
  }

  /**
   * Writes a change of a key into an open object.
   *
   * @param withPrevious whether to add the record that the change replaced
   */
  public static JsonWriter write(JsonWriter json, Event.OfKey change, boolean withPrevious) {
    json.field(
            "type",
            switch (change.change()) {
              case PUT -> "put";
              case DELETE -> "delete";
              case EXPIRE -> "expire";
            })
        .key("key", change.key());
    KeyRecord current = change.current();
    if (current != null) {
      write(json, current);
    }
    KeyRecord previous = change.previous();
    if (withPrevious && previous != null) {
      write(write(json.name("previous").begin(), previous), previous.stamp()).end();
    }
    return json;
  }

  /** Writes the fields {@code time} and {@code author}, as far as they are known. */
  public static JsonWriter write(JsonWriter json, Stamp stamp) {
    if (stamp.isKnown()) {
      json.field("time", Times.text(stamp.timeMillis()));
    }
    return stamp.author().isEmpty() ? json : json.field("author", stamp.author());
  }

  /** Writes the metadata of a key into an open object. */
  public static JsonWriter write(JsonWriter json, KeyMeta meta) {
    json.field("create_revision", meta.createRevision())
        .field("mod_revision", meta.modRevision())
        .field("version", meta.version());
    return meta.lease() == null ? json : json.field("lease", meta.lease().toString());
  }
}
