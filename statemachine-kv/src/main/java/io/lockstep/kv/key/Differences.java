package io.lockstep.kv.key;

import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/** Finds the keys that a revert or an undo covers, one in each step. Owned by one thread. */
public interface Differences {
  /**
   * A key with different records at two revisions.
   *
   * @param earlier null if the key did not exist at the earlier revision
   * @param later null if the key does not exist at the later revision
   * @param mustStay whether a client has changed the key after the revision to undo
   */
  record Difference(
      Bytes key, @Nullable KeyRecord earlier, @Nullable KeyRecord later, boolean mustStay) {
    /** A key that may change. */
    public Difference(Bytes key, @Nullable KeyRecord earlier, @Nullable KeyRecord later) {
      this(key, earlier, later, false);
    }
  }

  /** Whether all keys were examined. */
  boolean isDone();

  /** Examines the next key. Returns null if it is not covered, or if there is none. */
  @Nullable Difference step();

  /** Why the keys must not be changed; null if no step has found a reason. */
  default @Nullable Failure refusal() {
    return null;
  }
}
