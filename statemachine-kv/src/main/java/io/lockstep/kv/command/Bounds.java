package io.lockstep.kv.command;

import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;

/** The least and the greatest value that a counter may have after an addition. */
public record Bounds(long min, long max) {
  /** Allows every value. All other bounds need {@link Level#THIRD}. */
  public static final Bounds NONE = new Bounds(Long.MIN_VALUE, Long.MAX_VALUE);

  public boolean isNone() {
    return equals(NONE);
  }

  /** Writes nothing for {@link #NONE}: an addition without bounds has a tag of its own. */
  void write(ByteWriter out) {
    if (!isNone()) {
      out.i64(min).i64(max);
    }
  }

  static Bounds read(ByteReader in) {
    Bounds bounds = new Bounds(in.i64(), in.i64());
    if (bounds.isNone()) {
      throw new Malformed("the bounds of a counter allow every value");
    }
    return bounds;
  }
}
