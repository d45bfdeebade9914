package io.lockstep.client.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/** The listeners of one lease. The lease calls these methods while it holds its lock. */
final class Listeners {
  /** The pool has no limit, so a blocked listener does not delay those of other leases. */
  private static final Executor THREADS =
      Executors.newCachedThreadPool(task -> Threads.daemon("listener", task));

  final List<Runnable> doubt = new ArrayList<>();
  final List<Runnable> lost = new ArrayList<>();
  final List<Runnable> renewed = new ArrayList<>();

  private CompletableFuture<?> lastWarning = CompletableFuture.completedFuture(null);
  private CompletableFuture<?> lastRenewal = CompletableFuture.completedFuture(null);

  /** Runs listeners for doubt or loss after the earlier ones. */
  void warn(List<Runnable> listeners) {
    for (Runnable listener : listeners) {
      lastWarning = runAfter(lastWarning, listener);
    }
  }

  void reportRenewal() {
    for (Runnable listener : renewed) {
      lastRenewal = runAfter(lastRenewal, listener);
    }
  }

  private static CompletableFuture<?> runAfter(CompletableFuture<?> earlier, Runnable listener) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    // A listener's exception goes to the uncaught exception handler of the thread.
    Runnable task =
        () -> {
          try {
            listener.run();
          } finally {
            done.complete(true);
          }
        };
    return earlier.thenRun(() -> THREADS.execute(task)).thenCompose(started -> done);
  }
}
