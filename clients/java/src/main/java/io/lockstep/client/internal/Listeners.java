package io.lockstep.client.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The listeners of one lease. The lease calls these methods while it holds its lock. */
final class Listeners {
  final List<Runnable> doubt = new ArrayList<>();
  final List<Runnable> lost = new ArrayList<>();
  final List<Runnable> renewed = new ArrayList<>();

  private final Executor forWarnings;
  private final Executor forRenewals;
  private CompletableFuture<?> lastWarning = CompletableFuture.completedFuture(null);
  private CompletableFuture<?> lastRenewal = CompletableFuture.completedFuture(null);
  private volatile @Nullable Thread warningThread;

  /** The pools have no limit, so a blocked listener does not delay those of other leases. */
  Listeners(Threads threads) {
    this(threads.warnings, threads.renewalListeners);
  }

  Listeners(Executor forWarnings, Executor forRenewals) {
    this.forWarnings = forWarnings;
    this.forRenewals = forRenewals;
  }

  /** Calls a listener on this thread, which continues after the listener's failure. */
  static <T> void call(Consumer<T> listener, T value) {
    try {
      listener.accept(value);
    } catch (Throwable e) {
      Threads.report(e);
    }
  }

  /** Runs listeners for doubt or loss after the earlier ones. */
  void warn(List<Runnable> listeners) {
    for (Runnable listener : listeners) {
      lastWarning = runAfter(lastWarning, () -> runWarning(listener), forWarnings);
    }
  }

  private void runWarning(Runnable listener) {
    warningThread = Thread.currentThread();
    try {
      listener.run();
    } finally {
      warningThread = null;
    }
  }

  /** Whether a listener for doubt or loss exits, or is the caller. It needs no lock. */
  boolean warningDependsOnCaller() {
    Thread thread = warningThread;
    return thread != null && CloseWait.dependsOnCaller(thread);
  }

  void reportRenewal() {
    for (Runnable listener : renewed) {
      lastRenewal = runAfter(lastRenewal, listener, forRenewals);
    }
  }

  private static CompletableFuture<?> runAfter(
      CompletableFuture<?> earlier, Runnable listener, Executor executor) {
    return earlier.thenRunAsync(() -> call(Runnable::run, listener), executor);
  }
}
