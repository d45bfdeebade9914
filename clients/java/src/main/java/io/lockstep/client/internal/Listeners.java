package io.lockstep.client.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The listeners of one lease. The lease calls these methods while it holds its lock. */
final class Listeners {
  // Starting thousands of listeners takes time, so these threads do it and the renewals continue.
  private static final Executor WARNING_STARTER = Threads.pool("warnings", 1);
  private static final Executor RENEWAL_STARTER = Threads.pool("renewed", 1);

  final List<Runnable> doubt = new ArrayList<>();
  final List<Runnable> lost = new ArrayList<>();
  final List<Runnable> renewed = new ArrayList<>();

  private CompletableFuture<?> lastWarning = CompletableFuture.completedFuture(null);
  private CompletableFuture<?> lastRenewal = CompletableFuture.completedFuture(null);

  /** Calls a listener on this thread, which continues after the listener's failure. */
  static <T> void call(Consumer<T> listener, T value) {
    try {
      listener.accept(value);
    } catch (RuntimeException | AssertionError e) {
      Thread current = Thread.currentThread();
      current.getUncaughtExceptionHandler().uncaughtException(current, e);
    }
  }

  /** Runs listeners for doubt or loss after the earlier ones. */
  void warn(List<Runnable> listeners) {
    for (Runnable listener : listeners) {
      lastWarning = runAfter(lastWarning, listener, WARNING_STARTER);
    }
  }

  void reportRenewal() {
    for (Runnable listener : renewed) {
      lastRenewal = runAfter(lastRenewal, listener, RENEWAL_STARTER);
    }
  }

  private static CompletableFuture<?> runAfter(
      CompletableFuture<?> earlier, Runnable listener, Executor starter) {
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
    // The pool has no limit, so a blocked listener does not delay those of other leases.
    return earlier
        .thenRunAsync(() -> Threads.unlimited().execute(task), starter)
        .thenCompose(started -> done);
  }
}
