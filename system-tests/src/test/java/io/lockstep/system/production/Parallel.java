package io.lockstep.system.production;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runs a step for many clients at once, because each waits most of the time. */
final class Parallel {
  interface Step<T> {
    void run(T item) throws Exception;
  }

  private Parallel() {}

  /** Waits for all steps, and then fails if one has failed. */
  static <T> void forEach(Collection<T> items, Step<T> step) {
    List<Future<?>> results = new ArrayList<>();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (T item : items) {
        results.add(
            threads.submit(() -> {
              step.run(item);
              return null;
            }));
      }
    }
    for (Future<?> result : results) {
      if (result.state() == Future.State.FAILED) {
        throw new AssertionError(result.exceptionNow());
      }
    }
  }
}
