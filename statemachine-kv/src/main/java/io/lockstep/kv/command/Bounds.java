package io.lockstep.kv.command;

import io.lockstep.kv.command.LeaseBinding.OwnTtl;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import org.jspecify.annotations.Nullable;

/** The least and the greatest value that a counter may have after an addition. */
public record Bounds(long min, long max) {
  /** Allows every value. All other bounds need {@link Level#THIRD}. */
  public static final Bounds NONE = new Bounds(Long.MIN_VALUE, Long.MAX_VALUE);

  public boolean isNone() {
    return equals(NONE);
  }

  /**
   * Writes the options of an addition. Writes nothing for {@link #NONE} without a time to live:
   * such an addition has a tag of its own.
   */
  void write(ByteWriter out, @Nullable OwnTtl ttl) {
    if (!isNone() || ttl != null) {
      out.i64(min).i64(max);
    }
    if (ttl != null) {
      out.varint(ttl.ttlMillis()).i64(ttl.nonce());
    }
  }

  static Bounds readAny(ByteReader in) {
    return new Bounds(in.i64(), in.i64());
  }

  static Bounds read(ByteReader in) {
    Bounds bounds = readAny(in);
    if (bounds.isNone()) {
      throw new Malformed("the bounds of a counter allow every value");
    }
    return bounds;
  }
}
