package io.lockstep.frontend.resource;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.KeyFields;
import io.lockstep.frontend.request.KeyProblems;
import io.lockstep.frontend.request.PageCursor;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.request.RecoveryProblem;
import io.lockstep.frontend.request.Utf8;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.KeyMeta;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.ShardLimits;
import io.lockstep.raft.bytes.Bytes;

/** Checks keys and names, and writes keys as JSON. */
public final class Keys {
  private Keys() {}

  /** The key in the path, or the one in {@code ?key_b64}. */
  public static Bytes of(Exchange exchange) {
    Bytes inPath = exchange.parameter().bytes();
    Bytes encoded = exchange.query().base64("key_b64");
    if (encoded == null) {
      return inPath;
    }
    if (!inPath.isEmpty()) {
      throw Query.bad("key_b64", "and a key in the path exclude each other: send only one");
    }
    return encoded;
  }

  /** The name in the path. Throws if it is too short or too long. */
  public static Bytes nameOf(Exchange exchange) {
    Bytes name = exchange.parameter().bytes();
    requireName(name);
    return name;
  }

  /** The error for a request that reads a compacted revision. */
  public static Problem compacted(KvView view) {
    return compacted(view, view.compactedRevision() + 1);
  }

  /** As {@link #compacted(KvView)}, for events whose history begins at {@code oldest}. */
  public static Problem compacted(KvView view, long oldest) {
    if (view.isUnloaded()) {
      return RecoveryProblem.loading();
    }
    return Problem.of(
            ProblemCode.COMPACTED, "that revision is no longer kept; the oldest is " + oldest)
        .with("oldest_revision", oldest);
  }

  /** Throws if a key is too short or too long. */
  public static void require(Bytes key) {
    checkLength(ProblemCode.KEY_LENGTH, "key", key, Limits.KEY_BYTES_MAX);
  }

  /** Throws if a name, such as that of a lock, is too short or too long. */
  public static void requireName(Bytes name) {
    checkLength(ProblemCode.NAME_LENGTH, "name", name, Limits.NAME_BYTES_MAX);
  }

  /** Throws if the name of a group of shards is too short or too long. */
  public static void requireGroup(Bytes name) {
    checkLength(ProblemCode.NAME_LENGTH, "name", name, ShardLimits.GROUP_BYTES_MAX);
  }

  /** Throws if a prefix is longer than any key. It may be empty. */
  public static void requirePrefix(Bytes prefix) {
    if (!prefix.isEmpty()) {
      checkLength(ProblemCode.KEY_LENGTH, "prefix", prefix, Limits.KEY_BYTES_MAX);
    }
  }

  /** Throws if a prefix of names, or that of a quota, is too long. It may be empty. */
  public static void requireNamePrefix(Bytes prefix) {
    if (!prefix.isEmpty()) {
      checkLength(ProblemCode.KEY_LENGTH, "prefix", prefix, Limits.NAME_BYTES_MAX);
    }
  }

  private static void checkLength(ProblemCode code, String field, Bytes bytes, int bytesMax) {
    if (bytes.isEmpty() || bytes.length() > bytesMax) {
      throw new ProblemException(KeyProblems.length(code, field, bytes, bytesMax));
    }
  }

  /** The strong entity tag of a key at this revision. */
  public static String etag(long modRevision) {
    return "\"" + modRevision + "\"";
  }

  /** Writes a key with its name, value, metadata, time and author. */
  public static void write(JsonWriter json, KeyRecord record) {
    writeContent(json.begin().key("key", record.key()), record);
    KeyFields.write(json, record.stamp()).end();
  }

  /** Writes the value and metadata of a key into an open object. */
  public static JsonWriter writeContent(JsonWriter json, KeyRecord record) {
    return KeyFields.write(json, record);
  }

  /**
   * Writes the field {@code next} into an open object. The next page begins after the key {@code
   * last}.
   */
  public static void writeNext(JsonWriter json, Bytes last) {
    json.field("next", PageCursor.of(last));
    if (!Utf8.valid(last)) {
      json.key("next", last);
    }
  }

  /** Writes the metadata of a key into an open object. */
  public static JsonWriter write(JsonWriter json, KeyMeta meta) {
    return KeyFields.write(json, meta);
  }

  /** Writes a key as an element of an array: as text, or as an object with its base64. */
  public static void writeElement(JsonWriter json, Bytes key) {
    if (Utf8.valid(key)) {
      json.utf8(key);
    } else {
      json.begin().key("key", key).end();
    }
  }
}
