package io.lockstep.client.internal;

import io.lockstep.client.Bytes;
import io.lockstep.client.Change;
import io.lockstep.client.Json;
import io.lockstep.client.KeyValue;
import io.lockstep.client.Stamp;
import io.lockstep.client.WatchEvent;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/** Converts keys and values to and from their forms in the HTTP API. */
final class KeyJson {
  static final String TEXT_TYPE = "text/plain; charset=utf-8";

  private KeyJson() {}

  /** Returns a request for a key below a route. A key that is not UTF-8 goes into the query. */
  static Request request(Function<String, Request> method, String route, Bytes key) {
    return key.isText()
        ? method.apply(route + Request.escape(key.text()))
        : method.apply(route).query("key_b64", key.toArray());
  }

  /** Reads a key or name from a field, or from the field with the suffix {@code _b64}. */
  static Bytes name(Json json, String field) {
    return json.has(field)
        ? Bytes.of(json.text(field))
        : Bytes.of(Base64.getUrlDecoder().decode(json.text(field + "_b64")));
  }

  /** Reads a key with its value. */
  static KeyValue keyValue(Json json) {
    return keyValue(name(json, "key"), json);
  }

  static KeyValue keyValue(Bytes key, Json json) {
    return keyValue(key, json, stamp(json));
  }

  private static KeyValue keyValue(Bytes key, Json json, Optional<Stamp> stamp) {
    return new KeyValue(
        key,
        value(json),
        json.text("content_type", TEXT_TYPE),
        json.number("create_revision"),
        json.number("mod_revision"),
        json.number("version"),
        json.has("lease") ? Optional.of(json.text("lease")) : Optional.empty(),
        stamp);
  }

  static Bytes value(Json json) {
    return json.has("value")
        ? Bytes.of(json.text("value"))
        : Bytes.of(Base64.getDecoder().decode(json.text("value_base64")));
  }

  /** Reads a field with the value and metadata of {@code key}. */
  static Optional<KeyValue> nested(Bytes key, Json json, String field) {
    return json.has(field) ? Optional.of(keyValue(key, json.get(field))) : Optional.empty();
  }

  /** Reads the fields {@code time} and {@code author}. */
  static Optional<Stamp> stamp(Json json) {
    if (!json.has("time")) {
      return Optional.empty();
    }
    Optional<String> author =
        json.has("author") ? Optional.of(json.text("author")) : Optional.empty();
    return Optional.of(new Stamp(Instant.parse(json.text("time")), author));
  }

  /** Reads the event of a key. The stamp is that of its revision. */
  static Change change(Json event, Optional<Stamp> stamp) {
    Change.Type type = Change.Type.valueOf(event.text("type").toUpperCase(Locale.ROOT));
    Bytes key = name(event, "key");
    return new Change(
        type,
        key,
        type == Change.Type.PUT ? Optional.of(keyValue(key, event, stamp)) : Optional.empty(),
        nested(key, event, "previous"));
  }

  /** Reads the frame of a watch that has the events of one revision. */
  static WatchEvent.Changes changes(Json frame) {
    Optional<Stamp> stamp = stamp(frame);
    List<Change> changes = new ArrayList<>();
    for (Json event : frame.list("events")) {
      changes.add(change(event, stamp));
    }
    return new WatchEvent.Changes(frame.number("revision"), stamp, changes);
  }

  /** Reads the field {@code items}. */
  static List<KeyValue> items(Json json) {
    return json.list("items").stream().map(KeyJson::keyValue).toList();
  }

  /** Returns an object whose only field has a key or prefix. */
  static Json withName(String field, Bytes name) {
    return name.isText()
        ? Json.object().put(field, name.text())
        : Json.object().put(field + "_b64", name.toArray());
  }

  /** Adds a value. Base64 bounds its size, whereas JSON needs six bytes for a control character. */
  static Json withValue(Json json, Bytes value) {
    return json.put("value_base64", value.toArray());
  }

  /** Adds the fields of an addition with bounds. They are text, to be exact beyond 2^53. */
  static Json withBounds(Json json, long delta, long min, long max) {
    return json.put("delta", Long.toString(delta))
        .put("min", Long.toString(min))
        .put("max", Long.toString(max));
  }
}
