package io.lockstep.client.internal;

import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Runs blocking calls for futures, on a virtual thread if the caller is one. The end of the future
 * interrupts its call.
 */
final class AsyncCalls {
  private AsyncCalls() {}

  static <T> CompletableFuture<T> start(Threads threads, Callable<T> call) {
    CompletableFuture<T> future = new CompletableFuture<>();
    start(threads, call, future, future::complete);
    return future;
  }

  /** The future gets a failure. The receiver gets the result, also after the future has ended. */
  @SuppressWarnings("FutureReturnValueIgnored") // A cancellation cannot fail.
  static <T> void start(
      Threads threads, Callable<T> call, CompletableFuture<?> future, Consumer<T> receiver) {
    AtomicReference<Runnable> delivery = new AtomicReference<>(() -> {});
    FutureTask<Boolean> task =
        new FutureTask<>(() -> {
          try {
            T result = call.call();
            delivery.set(() -> receiver.accept(result));
          } catch (Throwable e) {
            delivery.set(() -> future.completeExceptionally(e));
          }
          return true;
        });
    future.whenComplete((result, failure) -> task.cancel(true));
    Runnable work =
        () -> {
          task.run();
          Thread.interrupted(); // No interrupt may hit the program's functions.
          Objects.requireNonNull(delivery.get()).run();
        };
    if (TaskThreads.isCallerVirtual()) {
      TaskThreads.likeCaller("task", work).start();
    } else if (!threads.tasks.tryExecuteNow(work)) {
      future.completeExceptionally(Threads.noResources("start a thread"));
    }
  }
}
