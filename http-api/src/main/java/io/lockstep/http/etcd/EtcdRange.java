package io.lockstep.http.etcd;

import io.lockstep.http.request.JsonWriter;
import io.lockstep.kv.command.KeyQuery;
import io.lockstep.kv.command.KeyQuery.Bounds;
import io.lockstep.kv.command.KeyQuery.Order;
import io.lockstep.kv.command.KeyQuery.Target;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.Result.RecordsFound;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;

/** Reads requests for ranges of keys, and writes the keys that were found. */
final class EtcdRange {
  private static final List<String> ORDERS = List.of("NONE", "ASCEND", "DESCEND");
  private static final List<String> TARGETS = List.of("KEY", "VERSION", "CREATE", "MOD", "VALUE");
  private static final Bytes ZERO = Bytes.wrap(new byte[1]);

  /** Clients append a zero byte to a key to name the next possible key. */
  private static final int BOUND_BYTES_MAX = Limits.KEY_BYTES_MAX + 1;

  private EtcdRange() {}

  /** Reads a range from the fields {@code key} (required) and {@code range_end} (optional). */
  static KeyRange range(ProtoJson message) {
    Bytes key = message.bytes("key");
    if (key.isEmpty()) {
      throw new EtcdException(EtcdError.KEY_NOT_PROVIDED);
    }
    return range(key, message.bytes("range_end"));
  }

  /**
   * Converts an etcd range. An empty {@code end} selects only {@code key}. An {@code end} of a
   * single zero byte selects {@code key} and all greater keys.
   */
  static KeyRange range(Bytes key, Bytes end) {
    if (key.length() > BOUND_BYTES_MAX || end.length() > BOUND_BYTES_MAX) {
      throw new EtcdException(EtcdError.TOO_LARGE);
    }
    if (end.isEmpty()) {
      return KeyRange.of(key);
    }
    return new KeyRange(key, end.equals(ZERO) ? null : end);
  }

  static KeyQuery query(ProtoJson message) {
    return new KeyQuery(
        range(message),
        message.number("revision"),
        message.number("limit"),
        order(message.enumIndex("sort_order", ORDERS)),
        target(message.enumIndex("sort_target", TARGETS)),
        new Bounds(
            message.number("min_mod_revision"),
            message.number("max_mod_revision"),
            message.number("min_create_revision"),
            message.number("max_create_revision")),
        message.flag("keys_only"),
        message.flag("count_only"));
  }

  private static Order order(int index) {
    return switch (ORDERS.get(index)) {
      case "ASCEND" -> Order.ASCENDING;
      case "DESCEND" -> Order.DESCENDING;
      default -> Order.NONE;
    };
  }

  private static Target target(int index) {
    return switch (TARGETS.get(index)) {
      case "VERSION" -> Target.VERSION;
      case "CREATE" -> Target.CREATE_REVISION;
      case "MOD" -> Target.MOD_REVISION;
      case "VALUE" -> Target.VALUE;
      default -> Target.KEY;
    };
  }

  /** Writes the result as fields of the open JSON object. */
  static void write(JsonWriter json, RecordsFound found) {
    keys(json, "kvs", found.records());
    writeCount(json, found);
  }

  /** Writes the fields {@code more} and {@code count}. */
  static void writeCount(JsonWriter json, RecordsFound found) {
    ProtoJsonWriter.flag(json, "more", found.more());
    ProtoJsonWriter.number(json, "count", found.count());
  }

  /** Writes a list of keys, unless it is empty. */
  static void keys(JsonWriter json, String name, List<KeyRecord> records) {
    if (!records.isEmpty()) {
      json.name(name).beginArray();
      for (KeyRecord record : records) {
        ProtoJsonWriter.key(json, record);
      }
      json.endArray();
    }
  }
}
