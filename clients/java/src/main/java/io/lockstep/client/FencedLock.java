package io.lockstep.client;

import java.util.concurrent.locks.Lock;

/**
 * A re-entrant lock of the cluster that belongs to the thread that locked it. All objects of one
 * client for the same name share their holds. It has no conditions.
 *
 * <p>Unlike a local lock, it can be lost while a thread holds it. A re-entry then throws {@link
 * GrantLostException}, also in doubt, and does not count. After a loss each {@link #unlock} throws
 * it too, but counts, so the thread can lock again after the last one. Nothing interrupts the
 * thread: guard its writes with {@link #grant}.
 *
 * <p>{@link #lock} and {@link #lockInterruptibly} also wait while the cluster is unreachable. The
 * methods {@code tryLock} return false only if the lock is busy, and throw for other failures.
 */
public interface FencedLock extends Lock {
  /**
   * Returns the grant of this thread, for its token and for {@link Condition#ifHeld}. Do not close
   * it: the last {@link #unlock} does.
   *
   * @throws IllegalMonitorStateException if this thread has not locked the lock
   */
  Grant grant();

  /** Returns the number of times that this thread must still unlock, also after a loss. */
  long holdCount();
}
