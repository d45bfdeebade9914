package io.lockstep.ops.node;

import io.lockstep.raft.node.FatalHandler;
import io.lockstep.raft.node.Loop;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A {@link Loop} that runs on the Netty event loop of the peer connections. Its tasks receive and
 * send messages without waking another thread. A task that throws ends the loop and the node.
 *
 * <p>Netty reads from sockets only when it has no task left, or after a second. So this loop runs
 * its tasks in rounds of limited size, and lets Netty read after every few rounds.
 */
final class PeerLoop implements Loop {
  /** Each caller batches its pending work into one task, so only a bug can reach this limit. */
  static final int TASKS_MAX = 1 << 16;

  private static final int TASKS_PER_ROUND = 64;
  private static final int ROUNDS_BETWEEN_READS = 8;

  private final String name;
  private final ScheduledExecutorService eventLoop;
  private final FatalHandler fatal;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicInteger queued = new AtomicInteger();
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private final Runnable beginRound = this::beginRound;
  private final Runnable runRound = this::runRound;
  private final AtomicBoolean stopped = new AtomicBoolean();
  private int rounds;

  /**
   * Creates a loop that accepts tasks immediately.
   *
   * @param name names the loop in the message of a failure
   * @param fatal called once, when a task throws or the queue is full
   */
  PeerLoop(String name, ScheduledExecutorService eventLoop, FatalHandler fatal) {
    this.name = name;
    this.eventLoop = eventLoop;
    this.fatal = fatal;
  }

  /** Ends the loop after the current task. Other tasks are not run. */
  void stop() {
    stopped.set(true);
  }

  @Override
  public void execute(Runnable task) {
    if (stopped.get()) {
      return;
    }
    tasks.add(task);
    if (queued.incrementAndGet() > TASKS_MAX) {
      fail(new IllegalStateException("more than " + TASKS_MAX + " tasks are queued"));
    } else {
      schedule();
    }
  }

  @Override
  public void executeAfter(long delayNanos, Runnable task) {
    try {
      var _ = eventLoop.schedule(() -> run(task), delayNanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException closed) {
      stop();
    }
  }

  private void schedule() {
    if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
      try {
        eventLoop.execute(beginRound);
      } catch (RejectedExecutionException closed) {
        stop();
      }
    }
  }

  private void beginRound() {
    if (++rounds < ROUNDS_BETWEEN_READS) {
      runRound();
    } else {
      rounds = 0;
      // Netty starts a scheduled task only after its next read.
      executeAfter(0, runRound);
    }
  }

  /** Runs one round. Tasks that arrive meanwhile run after the writes that this round causes. */
  private void runRound() {
    scheduled.set(false);
    for (int left = Math.min(TASKS_PER_ROUND, queued.get()); left > 0; left--) {
      queued.decrementAndGet();
      run(tasks.remove());
    }
    if (queued.get() > 0) {
      schedule();
    }
  }

  private void run(Runnable task) {
    if (stopped.get()) {
      return;
    }
    try {
      task.run();
    } catch (Throwable failure) {
      fail(failure);
    }
  }

  private void fail(Throwable failure) {
    if (stopped.compareAndSet(false, true)) {
      fatal.fatal(name, failure);
    }
  }
}
