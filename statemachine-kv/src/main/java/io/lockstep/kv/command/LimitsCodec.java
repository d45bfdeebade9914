package io.lockstep.kv.command;

import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import java.util.SortedMap;
import java.util.TreeMap;

/** The binary encoding of {@link Limits}: all values in the order of the record. */
public final class LimitsCodec {
  static final long LIMIT_MAX = 1L << 53;

  private LimitsCodec() {}

  public static void write(ByteWriter out, Limits limits) {
    for (Limit limit : Limit.values()) {
      out.varint(limit.of(limits));
    }
  }

  public static Limits read(ByteReader in) {
    long[] values = new long[Limit.values().length];
    for (int i = 0; i < values.length; i++) {
      values[i] = FieldCodec.number(in, LIMIT_MAX);
    }
    Limits limits = Limits.of(values);
    if (limits.contradiction() != null) {
      throw new Malformed("a lower limit is above its upper limit");
    }
    return limits;
  }

  /** Writes a subset of the limits as pairs of code and value. */
  static void write(ByteWriter out, SortedMap<Limit, Long> changes) {
    out.varint(changes.size());
    changes.forEach((limit, value) -> out.u8(limit.code()).varint(value));
  }

  /**
   * Reads a subset of the limits, which must be in ascending order. The subset is never complete,
   * because a command that changes all limits uses the encoding of {@link #write(ByteWriter,
   * Limits)}.
   */
  static SortedMap<Limit, Long> readChanges(ByteReader in) {
    int count = FieldCodec.count(in, Limit.values().length - 1);
    SortedMap<Limit, Long> changes = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      Limit limit = readLimit(in);
      if (!changes.isEmpty() && changes.lastKey().compareTo(limit) >= 0) {
        throw new Malformed("limits are not in ascending order");
      }
      changes.put(limit, FieldCodec.number(in, LIMIT_MAX));
    }
    return changes;
  }

  static Limit readLimit(ByteReader in) {
    int code = in.u8();
    for (Limit limit : Limit.values()) {
      if (limit.code() == code) {
        return limit;
      }
    }
    throw new Malformed("unknown limit " + code);
  }
}
