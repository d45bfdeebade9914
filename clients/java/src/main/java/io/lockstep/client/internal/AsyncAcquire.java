package io.lockstep.client.internal;

import io.lockstep.client.Grant;
import io.lockstep.client.LockstepException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;

/** Runs an acquire on a thread of the client, and interrupts it if its future ends first. */
final class AsyncAcquire {
  private AsyncAcquire() {}

  @SuppressWarnings("FutureReturnValueIgnored") // A cancellation cannot fail.
  static CompletableFuture<Grant> start(Callable<Grant> acquire) {
    CompletableFuture<Grant> result = new CompletableFuture<>();
    FutureTask<Boolean> task = new FutureTask<>(() -> run(acquire, result), true);
    result.whenComplete((grant, failure) -> task.cancel(true));
    Threads.unlimited().execute(task);
    return result;
  }

  /** Completes the future on another thread, so that no interrupt hits the program's callbacks. */
  private static void run(Callable<Grant> acquire, CompletableFuture<Grant> result) {
    try {
      Grant grant = acquire.call();
      Threads.unlimited().execute(() -> deliver(grant, result));
    } catch (Throwable e) {
      Threads.unlimited().execute(() -> result.completeExceptionally(e));
    }
  }

  private static void deliver(Grant grant, CompletableFuture<Grant> result) {
    if (!result.complete(grant)) {
      try {
        grant.close();
      } catch (LockstepException ignored) {
        // The grant is lost, or the client finishes the release in the background.
      }
    }
  }
}
