package io.lockstep.client;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Describes a request for a lock. It is immutable: each setter returns a new builder.
 *
 * <p>Prefer {@link #run}, {@link #call} and their asynchronous forms: only they stop the work when
 * the lock is in doubt.
 */
public interface LockBuilder {
  /** The work under a lock. */
  @FunctionalInterface
  interface Task {
    /** Does the work. It must return soon after an interrupt. */
    void run(Grant grant) throws Exception;
  }

  /**
   * The work under a lock, with a result.
   *
   * @param <T> the type of the result
   */
  @FunctionalInterface
  interface Computation<T> {
    /** Does the work. It must return soon after an interrupt. */
    T call(Grant grant) throws Exception;
  }

  /** Sets the time after which the grant ends without a renewal: 1 s to 24 h, by default 15 s. */
  @CheckReturnValue
  LockBuilder ttl(Duration ttl);

  /**
   * Limits the time for which the work may hold the grant: 1 ms to 365 days. After it, the grant is
   * in doubt for good. The client renews it until the work has stopped, and the cluster reports it
   * as overdue meanwhile.
   */
  @CheckReturnValue
  LockBuilder maxHold(Duration time);

  /**
   * Lets the cluster end the wait if it is part of a deadlock. The call then throws a {@link
   * LockstepException} with the code {@code deadlock}.
   */
  @CheckReturnValue
  LockBuilder failOnDeadlock();

  /**
   * Names a grant that will not be released before this wait ends, so that the cluster can find
   * deadlocks. The client itself names the grants of the enclosing {@link #run} and {@link
   * #asLock}.
   */
  @CheckReturnValue
  LockBuilder whileHolding(String leaseId, long token);

  /** Makes the lock a job, so that {@code lockstep jobs} lists its runs. */
  @CheckReturnValue
  LockBuilder job();

  /** As {@link #job()}. The job is late if a whole period, 1 s to 366 days, has no success. */
  @CheckReturnValue
  LockBuilder job(Duration every);

  /**
   * As {@link #job()}. The job is late if no run begins by a due time plus the grace. The lock does
   * not skip a due time that has had its run: use {@link Lockstep#once(String, Schedule)} for that.
   * It needs a builder with one name and without {@link #job(Duration)}.
   */
  @CheckReturnValue
  LockBuilder job(Schedule schedule);

  /** As {@link #job()}, and the run withdraws the schedule that the cluster has for the job. */
  @CheckReturnValue
  LockBuilder unscheduledJob();

  /** Shares the lock with other shared holders. Several locks together cannot be shared. */
  @CheckReturnValue
  LockBuilder shared();

  /** Acquires the lock without waiting. The result is empty only if the lock is busy. */
  Optional<Grant> tryAcquire();

  /** As {@link #acquire}, but the result is empty when the wait is over. */
  default Optional<Grant> tryAcquire(Duration wait) throws InterruptedException {
    try {
      return Optional.of(acquire(wait));
    } catch (LockstepException e) {
      return Defaults.emptyIfBusy(e);
    }
  }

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
   * @throws BusyException with the code {@code lock-held} when the wait is over
   */
  Grant acquire(Duration wait) throws InterruptedException;

  /**
   * Starts {@link #acquire} on a thread of the client, which is virtual if the caller is. If you
   * cancel or complete this future, the client leaves the queue, and releases a grant that came too
   * late. If {@code cancel} returns false, the future may have a grant, which you must close.
   *
   * <p>Prefer {@link #runAsync}, which cannot leak the grant. Here, a function that has got the
   * grant must close it. The client releases it only if each stage whose function would get it has
   * ended first, and nothing else waits. {@code exceptionally}, {@code whenComplete} and {@code
   * copy} pass the grant on, so the stages after them decide. If you have made a copy, and read
   * this future with {@code join}, {@code get} or {@code copy} after such a release, the client
   * acquires again.
   */
  CompletableFuture<Grant> acquireAsync(Duration wait);

  /**
   * Acquires the lock, runs the task, and releases the lock when the task has ended. If the lock
   * comes into doubt, the client interrupts the task, and after a loss again until it ends,
   * beginning a quarter of the ttl after the first time. The task runs on a new thread, so it does
   * not see the caller's thread-local state, such as a transaction. That thread is virtual if the
   * caller is.
   *
   * @throws BusyException when the wait is over; the task has not run
   * @throws GrantLostException if the lock was in doubt or lost before its release, even if the
   *     task returned; the cause is the task's exception, if there was one
   * @throws CompletionException if the task threw a checked exception, which is the cause; an
   *     unchecked one passes as it is
   * @throws InterruptedException if this thread is interrupted; the task has ended by then
   */
  default void run(Duration wait, Task task) throws InterruptedException {
    Objects.requireNonNull(task, "task");
    call(
        wait,
        grant -> {
          task.run(grant);
          return true;
        });
  }

  /** As {@link #run}, and returns the result of the task. */
  <T> T call(Duration wait, Computation<T> task) throws InterruptedException;

  /**
   * Starts {@link #run} on a thread of the client, which is virtual if the caller is. The future
   * completes after the release, or fails with the exception of {@code run}. The cause that {@code
   * get} and {@code join} report for a failed task is the task's own exception, checked or not.
   *
   * <p>If you cancel or complete this future, also with a timeout, the client leaves the queue or
   * interrupts the task. It keeps the lock until the task has ended, which can be after the end of
   * the future. The end of a dependent future changes nothing.
   */
  default CompletableFuture<Void> runAsync(Duration wait, Task task) {
    return callAsync(wait, Defaults.withoutResult(task));
  }

  /** As {@link #runAsync}, and completes with the result of the task. */
  <T> CompletableFuture<T> callAsync(Duration wait, Computation<T> task);

  /**
   * Returns the lock as a re-entrant {@link java.util.concurrent.locks.Lock}. It never stops the
   * work: guard each write with its grant.
   */
  @CheckReturnValue
  FencedLock asLock();

  /** Returns the shared and the exclusive side of the lock. It needs a builder with one name. */
  @CheckReturnValue
  FencedReadWriteLock asReadWriteLock();

  /** Reads the holders and the queue of the lock. It needs a builder with one name. */
  LockStatus status();
}
