package io.lockstep.client.internal;

import io.lockstep.client.Grant;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes the result of an acquire to a future. The JDK skips the function of a stage that has
 * ended, also while it waits for an executor. If no function is left, the client releases the
 * grant.
 */
final class GrantDelivery {
  private final ReentrantLock lock = new ReentrantLock();
  private final GrantStage future = new GrantStage(this, false);

  /** The grant, from its arrival until the program has it. */
  private @Nullable HeldGrant offered;

  private boolean withdrawn;

  private GrantDelivery() {}

  static CompletableFuture<Grant> start(Threads threads, Callable<HeldGrant> acquire) {
    GrantDelivery delivery = new GrantDelivery();
    AsyncCalls.start(threads, acquire, delivery.future.waiting, delivery::deliver);
    return delivery.future;
  }

  private void deliver(HeldGrant grant) {
    boolean unwanted =
        locked(
            () -> {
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
        .ifPresent(
            grant -> {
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
    return Optional.of(offered);
  }

  /** Records that the program has the value of a stage, unless the client has withdrawn it. */
  Grant take(Grant value) {
    return locked(
        () -> {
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
