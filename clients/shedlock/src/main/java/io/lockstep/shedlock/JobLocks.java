package io.lockstep.shedlock;

import io.lockstep.client.Condition;
import io.lockstep.client.FixedLock;
import io.lockstep.client.WorkResult;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Gives a job the fencing token of its lock. Call these methods on the job's thread, with the name
 * from {@code @SchedulerLock}. They also work after the lock has expired: the protected resource
 * then refuses the token.
 */
public final class JobLocks {
  /** The maps are concurrent, because ShedLock lets another thread unlock. */
  private static final ThreadLocal<Map<String, JobRun>> RUNS =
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

  /**
   * Returns the function that sets the job's result, for the latest lock that this thread holds.
   * The release of that lock reports the last result. Without a lock, the function does nothing.
   * The Spring Boot starter calls it for each method with {@code @SchedulerLock}.
   */
  public static Consumer<WorkResult> resultReporter() {
    JobRun run =
        RUNS.get().values().stream().max(Comparator.comparingLong(JobRun::number)).orElse(null);
    return run == null ? result -> {} : run::setResult;
  }

  /** Returns the action that removes the lock again. */
  static Runnable register(String name, JobRun run) {
    Map<String, JobRun> runs = RUNS.get();
    runs.put(name, run);
    return () -> runs.remove(name, run);
  }

  private static FixedLock lock(String name) {
    JobRun run = RUNS.get().get(name);
    if (run == null) {
      throw new IllegalStateException(
          "This thread has not taken the lock '"
              + name
              + "'. Use the name from @SchedulerLock, call this on the job's thread,"
              + " and check that the application has @EnableSchedulerLock.");
    }
    return run.lock();
  }
}
