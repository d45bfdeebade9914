package io.lockstep.kv.command;

import io.lockstep.raft.bytes.Bytes;

/** One condition of a transaction. */
public sealed interface Compare {
  /**
   * Compares every key of the range with the operand; all comparisons must be true. The property of
   * the key is on the left of the operator. A range without keys is compared like one missing key.
   */
  record Keys(KeyRange range, Operand operand, Operator operator) implements Compare {}

  /** The range contains a key; if {@code exists} is false, it contains none. */
  record Existence(KeyRange range, boolean exists) implements Compare {}

  /** The lock is held under the guard's token. */
  record LockHeld(LockGuard guard) implements Compare {}

  /**
   * Compares the greatest token that the fence has seen, on the left of the operator, with {@code
   * token}. It is 0 for a fence that has seen none.
   */
  record FenceAt(Bytes fence, long token, Operator operator) implements Compare {}

  /** Holds if the lease is alive or, with {@code alive} false, if it is not. */
  record LeaseAlive(LeaseId lease, boolean alive) implements Compare {}
}
