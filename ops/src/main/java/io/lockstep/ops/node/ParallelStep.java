package io.lockstep.ops.node;

import io.lockstep.ops.config.StartupException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** A step of the start that runs on its own thread, while the main thread does other steps. */
final class ParallelStep<T> {
  /** The work of a step. */
  @FunctionalInterface
  interface Work<T> {
    T run() throws StartupException;
  }

  private final CompletableFuture<T> result = new CompletableFuture<>();

  private ParallelStep() {}

  /** Starts {@code work} on a new daemon thread with this name. */
  static <T> ParallelStep<T> begin(String name, Work<T> work) {
    ParallelStep<T> step = new ParallelStep<>();
    Thread.ofPlatform().daemon().name(name).start(() -> step.run(work));
    return step;
  }

  private void run(Work<T> work) {
    try {
      result.complete(work.run());
    } catch (StartupException | RuntimeException | Error failure) {
      result.completeExceptionally(new CompletionException(failure));
    }
  }

  /**
   * Waits until the step has ended. Returns its result, or throws its refusal.
   *
   * @throws CompletionException if the step failed for another reason
   */
  T join() throws StartupException {
    try {
      return result.join();
    } catch (CompletionException failed) {
      if (failed.getCause() instanceof StartupException refused) {
        throw refused;
      }
      throw failed;
    }
  }
}
