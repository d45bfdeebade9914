package io.lockstep.http.etcd;

import io.lockstep.http.request.JsonWriter;
import io.lockstep.kv.command.KeyMeta;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Writes protobuf messages in JSON: 64-bit integers are strings, bytes are base64, and fields that
 * are zero, false or empty are left out. Clients rely on these rules.
 */
final class ProtoJsonWriter {
  private ProtoJsonWriter() {}

  /** A signed 64-bit integer. */
  static void number(JsonWriter json, String name, long value) {
    if (value != 0) {
      json.field(name, Long.toString(value));
    }
  }

  /** An unsigned 64-bit integer. */
  static void unsigned(JsonWriter json, String name, long value) {
    if (value != 0) {
      json.field(name, Long.toUnsignedString(value));
    }
  }

  static void flag(JsonWriter json, String name, boolean value) {
    if (value) {
      json.field(name, true);
    }
  }

  static void text(JsonWriter json, String name, String value) {
    if (!value.isEmpty()) {
      json.field(name, value);
    }
  }

  static void bytes(JsonWriter json, String name, Bytes value) {
    if (!value.isEmpty()) {
      json.name(name).base64(value);
    }
  }

  /** Writes a key with its value as one JSON object: a {@code KeyValue} message of etcd. */
  static void key(JsonWriter json, KeyRecord record) {
    beginKey(json, record);
    bytes(json, "value", record.value());
    lease(json, record);
    json.end();
  }

  /** Starts a {@code KeyValue} message with the fields before the value. */
  static void beginKey(JsonWriter json, KeyRecord record) {
    KeyMeta meta = record.meta();
    json.begin();
    bytes(json, "key", record.key());
    number(json, "create_revision", meta.createRevision());
    number(json, "mod_revision", meta.modRevision());
    number(json, "version", meta.version());
  }

  /** Writes the lease, which is the only field after the value. */
  static void lease(JsonWriter json, KeyRecord record) {
    number(json, "lease", leaseId(record.meta().lease()));
  }

  /**
   * Returns the etcd id of {@code lease}, or 0 if it is null. A lease from the /v1 API has no etcd
   * id, so it gets a placeholder. The placeholder shows clients that the key has a lease, but they
   * cannot use it in lease calls.
   */
  static long leaseId(@Nullable LeaseId lease) {
    if (lease == null) {
      return 0;
    }
    return lease.isNamed() ? lease.nonce() : lease.nonce() & Long.MAX_VALUE | 1;
  }
}
