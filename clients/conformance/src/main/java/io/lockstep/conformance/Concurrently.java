package io.lockstep.conformance;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runs jobs at the same time, and waits for all of them. */
final class Concurrently {
  /** Work that may wait for other processes. */
  interface Job {
    void run() throws IOException, InterruptedException;
  }

  private Concurrently() {}

  static void run(List<Job> jobs) throws IOException, InterruptedException {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Job>> running = new ArrayList<>();
      for (Job job : jobs) {
        running.add(
            threads.submit(() -> {
              job.run();
              return job;
            }));
      }
      for (Future<Job> future : running) {
        future.get();
      }
    } catch (ExecutionException e) {
      throw new IOException("the suite cannot run: " + e.getCause(), e);
    }
  }
}
