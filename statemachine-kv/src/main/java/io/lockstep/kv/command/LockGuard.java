package io.lockstep.kv.command;

import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A condition of a write: the lock, election, semaphore, period or shard of {@code name} must be
 * held under {@code token} when the write is applied.
 *
 * @param lease the lease that must hold the grant; null for any lease. Shared holders that are
 *     granted at one revision have the same token, so only the lease tells them apart
 */
public record LockGuard(GuardKind kind, Bytes name, long token, @Nullable LeaseId lease) {
  /** A guard on a lock that any lease holds under {@code token}. */
  public LockGuard(Bytes name, long token) {
    this(GuardKind.LOCK, name, token, null);
  }

  /** Whether this guard names only a lock and a token. Other guards need {@link Level#THIRD}. */
  boolean isPlain() {
    return kind == GuardKind.LOCK && lease == null;
  }
}
