package io.lockstep.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Describes a request for permits. It is immutable: each setter returns a new builder. */
public interface SemaphoreBuilder {
  /** Sets the time after which the grant ends without a renewal: 1 s to 24 h, by default 15 s. */
  @CheckReturnValue
  SemaphoreBuilder ttl(Duration ttl);

  /** As {@link LockBuilder#maxHold}. */
  @CheckReturnValue
  SemaphoreBuilder maxHold(Duration time);

  /** As {@link LockBuilder#failOnDeadlock}. */
  @CheckReturnValue
  SemaphoreBuilder failOnDeadlock();

  /** As {@link LockBuilder#whileHolding}. */
  @CheckReturnValue
  SemaphoreBuilder whileHolding(String leaseId, long token);

  /** Sets the number of permits, by default 1. */
  @CheckReturnValue
  SemaphoreBuilder permits(int permits);

  /** Acquires the permits without waiting. The result is empty only if too few are free. */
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
   * Acquires the permits, and waits for up to this time if too few are free.
   *
   * <p>Waiting needs the permission {@code lease write}. The client keeps its position in the queue
   * if a node fails, and leaves the queue if the thread is interrupted.
   *
   * @throws BusyException with the code {@code lock-held} when the wait is over
   */
  Grant acquire(Duration wait) throws InterruptedException;

  /** Starts {@link #acquire}, as {@link LockBuilder#acquireAsync} does. */
  CompletableFuture<Grant> acquireAsync(Duration wait);

  /** Runs the task under the permits, as {@link LockBuilder#runAsync} does. */
  default CompletableFuture<Void> runAsync(Duration wait, LockBuilder.Task task) {
    return callAsync(wait, Defaults.withoutResult(task));
  }

  /** As {@link #runAsync}, and completes with the result of the task. */
  <T> CompletableFuture<T> callAsync(Duration wait, LockBuilder.Computation<T> task);
}
