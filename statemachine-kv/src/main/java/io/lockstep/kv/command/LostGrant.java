package io.lockstep.kv.command;

import io.lockstep.raft.bytes.Bytes;

/** A grant that ended without a release, while its lease stayed alive. */
public record LostGrant(ObjectKind kind, Bytes name, long token) {
  /** How many bytes a lost grant counts against the quota, excluding its name. */
  private static final long WEIGHT_BYTES = 64;

  /** The lost grant of a lock, an election or a semaphore. */
  public static LostGrant of(LockName name, long token) {
    return new LostGrant(ObjectKind.of(name.kind()), name.text(), token);
  }

  long weightBytes() {
    return WEIGHT_BYTES + name.length();
  }
}
