package io.lockstep.service;

import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteWriter;

/**
 * What the leader must know about a member before it raises the level by itself.
 *
 * @param millis how long the member has supported its newest level. It is a duration, because the
 *     clocks of the members may differ
 * @param holdsLevel whether its operator forbids that the leader raises the level by itself
 */
public record LevelSupport(long millis, boolean holdsLevel) {
  /** The support of a member that has just been upgraded. */
  public static final LevelSupport FRESH = new LevelSupport(0, /* holdsLevel= */ false);

  void write(ByteWriter out) {
    out.varint(millis).bool(holdsLevel);
  }

  static LevelSupport read(ByteReader in) {
    return new LevelSupport(in.varint(), in.bool());
  }
}
