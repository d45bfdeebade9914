package io.lockstep.cli.keys;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** Work that another thread does while the command goes on. */
final class Background<T> {
  private final CompletableFuture<T> result;

  /** Starts the work. */
  Background(Supplier<T> work) {
    result = CompletableFuture.supplyAsync(work, Background::start);
  }

  private static void start(Runnable task) {
    Thread thread = new Thread(task, "lockstep-background");
    thread.setDaemon(true);
    thread.start();
  }

  /** Waits for the work, and returns its result or throws its exception. */
  T await() {
    try {
      return result.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }
}
