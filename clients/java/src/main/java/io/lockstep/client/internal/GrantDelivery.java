package io.lockstep.client.internal;

import io.lockstep.client.Grant;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes the result of an acquire to a future. The JDK skips the function of a stage that has
 * ended, also while it waits for an executor. If no function is left, the client releases the
 * grant.
 *
 * <p>A program that has waited on a copy may or may not read the original later. So the client
 * releases the grant then too, and a later read starts a second acquire.
 */
final class GrantDelivery {
  private final ReentrantLock lock = new ReentrantLock();
  private final GrantStage future = new GrantStage(this, false);
  private final Supplier<GrantStage> repeat;

  /** The grant, from its arrival until the program has it. */
  private @Nullable HeldGrant offered;

  private boolean withdrawn;

  /** Whether a read of the future starts the second acquire. */
  private boolean mayRepeat;

  private @Nullable GrantStage repeated;

  private GrantDelivery(Supplier<GrantStage> repeat) {
    this.repeat = repeat;
  }

  static GrantStage start(Threads threads, Callable<HeldGrant> acquire) {
    GrantDelivery delivery = new GrantDelivery(() -> start(threads, acquire));
    AsyncCalls.start(threads, acquire, delivery.future.waiting, delivery::deliver);
    return delivery.future;
  }

  private void deliver(HeldGrant grant) {
    boolean unwanted =
        locked(() -> {
          offered = future.hasOtherWaiters() || future.isDone() ? null : grant;
          return withdraw().isPresent();
        });
    if (unwanted || !future.complete(grant)) {
      future.completeExceptionally(reachedNobody());
      GuardedTask.release(grant);
    }
  }

  /** Runs after the end of each stage. */
  void withdrawIfUnwanted() {
    locked(this::withdraw)
        .ifPresent(grant -> {
          future.obtrudeException(reachedNobody());
          grant.abandon();
        });
  }

  /** Returns the grant if no function has got it, and none will. */
  private Optional<HeldGrant> withdraw() {
    if (offered == null || withdrawn || future.isAwaited(offered)) {
      return Optional.empty();
    }
    withdrawn = true;
    mayRepeat = future.hasCopy();
    return Optional.of(offered);
  }

  /** Returns the second acquire for a reader of this stage, if the reader can have one. */
  Optional<GrantStage> repeatFor(GrantStage stage) {
    return locked(() -> {
      if (stage.equals(future) && mayRepeat && repeated == null) {
        repeated = repeat.get();
      }
      return Optional.ofNullable(stage.equals(future) ? repeated : null);
    });
  }

  /**
   * Ends the second acquire after its reader has given up. The original is done, so the program
   * does not expect that it must cancel anything. The next read starts again.
   */
  void abandonRepeat(GrantStage second) {
    boolean wasPresent =
        locked(() -> {
          boolean isPresent = second.equals(repeated);
          repeated = isPresent ? null : repeated;
          return isPresent;
        });
    if (wasPresent && !second.cancel(true) && !second.isCompletedExceptionally()) {
      ((HeldGrant) second.join()).abandon();
    }
  }

  /** Rules a second acquire out, or returns the one that has begun. */
  Optional<GrantStage> endRepeatFor(GrantStage stage) {
    return locked(() -> {
      mayRepeat &= !stage.equals(future);
      return repeatFor(stage);
    });
  }

  /** Records that the program has the value of a stage, unless the client has withdrawn it. */
  Grant take(Grant value) {
    return locked(() -> {
      if (offered != null && offered.equals(value)) {
        if (withdrawn) {
          throw reachedNobody();
        }
        offered = null;
      }
      return value;
    });
  }

  private <T> T locked(Supplier<T> function) {
    lock.lock();
    try {
      return function.get();
    } finally {
      lock.unlock();
    }
  }

  private static CancellationException reachedNobody() {
    return new CancellationException(
        "Each dependent future had ended, so the client released the grant. Use runAsync.");
  }
}
