package io.lockstep.kv.command;

import io.lockstep.raft.bytes.Bytes;

/** One condition of a transaction. */
public sealed interface Compare {
  /**
   * Compares every key of the range with the operand; all comparisons must be true. The property of
   * the key is on the left of the operator. A range without keys is compared like one missing key.
   */
  record Keys(KeyRange range, Operand operand, Operator operator) implements Compare {}

  /** Holds if the range contains a key. If {@code exists} is false, holds if the range is empty. */
  record Existence(KeyRange range, boolean exists) implements Compare {}

  /** The lock, election, semaphore or period is held under the guard's token. */
  record LockHeld(LockGuard guard) implements Compare {}

  /**
   * Compares the greatest token that the fence has seen (left operand) with {@code token} (right
   * operand). The left operand is 0 if the fence has seen no token.
   */
  record FenceAt(Bytes fence, long token, Operator operator) implements Compare {}

  /** Holds if the lease is alive. If {@code alive} is false, holds if the lease is not alive. */
  record LeaseAlive(LeaseId lease, boolean alive) implements Compare {}
}
