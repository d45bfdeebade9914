package io.lockstep.client.internal;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** Threads that start before their work is known, so that the work needs nothing new. */
final class SpareThreads implements AutoCloseable {
  private record Spare(Thread thread, BlockingQueue<Runnable> work) {}

  private final Threads threads;
  private final Queue<Spare> spares = new ArrayDeque<>();

  SpareThreads(Threads threads) {
    this.threads = threads;
  }

  /** Starts the missing threads, or throws {@link Threads#noResources}. */
  void fill(int count) {
    while (spares.size() < count) {
      BlockingQueue<Runnable> work = new LinkedBlockingQueue<>();
      Thread thread = Threads.daemon("spare", () -> runNext(work));
      threads.start(thread);
      spares.add(new Spare(thread, work));
    }
  }

  /** Gives the work to one of the threads, which ends with it. */
  Thread run(String name, Runnable work) {
    Spare spare = spares.remove();
    spare.thread.setName("lockstep-" + name);
    spare.work.add(work);
    return spare.thread;
  }

  @Override
  public void close() {
    spares.forEach(spare -> spare.thread.interrupt());
  }

  /** An interrupt ends an unused thread. Work that has arrived still runs, and sees it. */
  private static void runNext(BlockingQueue<Runnable> work) {
    Runnable next;
    try {
      next = work.take();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      next = work.poll();
    }
    if (next != null) {
      next.run();
    }
  }
}
