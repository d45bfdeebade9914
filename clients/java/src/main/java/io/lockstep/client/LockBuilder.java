package io.lockstep.client;

import java.time.Duration;
import java.util.Optional;

/** Describes a request for a lock. It is immutable: each setter returns a new builder. */
public interface LockBuilder {
  /** Sets the time after which the grant ends without a renewal: 1 s to 24 h, by default 15 s. */
  LockBuilder ttl(Duration ttl);

  /** Shares the lock with other shared holders. Several locks together cannot be shared. */
  LockBuilder shared();

  /** Acquires the lock without waiting. The result is empty only if the lock is busy. */
  Optional<Grant> tryAcquire();

  /**
   * Acquires the lock for a fixed time, without waiting. The client does not renew it, and ignores
   * {@link #ttl}. The result is empty only if the lock is busy.
   *
   * @param time 1 s to 24 h
   */
  Optional<FixedLock> tryAcquireFor(Duration time);

  /**
   * Acquires the lock, and waits for up to this time if it is busy.
   *
   * <p>Waiting needs the permission {@code lease write}. The client keeps its position in the queue
   * if a node fails, and leaves the queue if the thread is interrupted.
   *
   * @throws LockstepException with the code {@code lock-held} when the wait is over
   */
  Grant acquire(Duration wait) throws InterruptedException;
}
