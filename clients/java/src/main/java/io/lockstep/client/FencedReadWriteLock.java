package io.lockstep.client;

import java.util.concurrent.locks.ReadWriteLock;

/**
 * The shared and the exclusive side of one lock. Readers and writers are served in the order of
 * their requests.
 *
 * <p>A writer may also take the read lock. It then excludes other readers until it has unlocked
 * both. A reader that asks for the write lock would wait for itself, and gets an
 * IllegalStateException.
 */
public interface FencedReadWriteLock extends ReadWriteLock {
  @Override
  @CheckReturnValue
  FencedLock readLock();

  @Override
  @CheckReturnValue
  FencedLock writeLock();
}
