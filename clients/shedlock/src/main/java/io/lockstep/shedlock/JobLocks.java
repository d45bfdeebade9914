package io.lockstep.shedlock;

import io.lockstep.client.Condition;
import io.lockstep.client.FixedLock;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Gives a job the fencing token of its lock. Call these methods on the job's thread, with the name
 * from {@code @SchedulerLock}. They also work after the lock has expired: the protected resource
 * then refuses the token.
 */
public final class JobLocks {
  /** The maps are concurrent, because ShedLock lets another thread unlock. */
  private static final ThreadLocal<Map<String, FixedLock>> LOCKS =
      ThreadLocal.withInitial(ConcurrentHashMap::new);

  private JobLocks() {}

  /**
   * Returns the fencing token. It is greater than the tokens of the job's earlier runs.
   *
   * @throws IllegalStateException if this thread has not taken the lock
   */
  public static long token(String name) {
    return lock(name).token();
  }

  /**
   * Returns the condition that lets a write succeed only while the job holds the lock.
   *
   * @throws IllegalStateException if this thread has not taken the lock
   */
  public static Condition ifHeld(String name) {
    FixedLock lock = lock(name);
    return Condition.ifLock(lock.name(), lock.token());
  }

  /** Returns the action that removes the lock again. */
  static Runnable register(String name, FixedLock lock) {
    Map<String, FixedLock> locks = LOCKS.get();
    locks.put(name, lock);
    return () -> locks.remove(name, lock);
  }

  private static FixedLock lock(String name) {
    FixedLock lock = LOCKS.get().get(name);
    if (lock == null) {
      throw new IllegalStateException(
          "This thread has not taken the lock '"
              + name
              + "'. Use the name from @SchedulerLock, call this on the job's thread,"
              + " and check that the application has @EnableSchedulerLock.");
    }
    return lock;
  }
}
