package io.lockstep.raft.sim;

import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * A task that can wait for virtual time in the middle of a call, as a thread does in an fsync. It
 * has a thread only to keep its stack: either that thread or the simulation runs, never both, so
 * the seed still decides the whole run.
 */
final class BlockingTask {
  private static final ScopedValue<BlockingTask> CURRENT = ScopedValue.newInstance();

  private final Semaphore taskRuns = new Semaphore(0);
  private final Semaphore simulationRuns = new Semaphore(0);
  private long waitNanos;
  private boolean finished;
  private boolean aborted;
  private @Nullable Throwable thrown;

  /** The task begins at the first {@link #proceed}. */
  BlockingTask(Runnable task) {
    Thread.startVirtualThread(() -> run(task));
  }

  private void run(Runnable task) {
    taskRuns.acquireUninterruptibly();
    try {
      ScopedValue.where(CURRENT, this).run(task);
    } catch (RuntimeException | Error e) {
      thrown = e;
    } finally {
      finished = true;
      simulationRuns.release();
    }
  }

  /** Lets the calling task wait. Other callers, such as the start of a process, do not wait. */
  static void block(long nanos) {
    if (CURRENT.isBound()) {
      BlockingTask task = CURRENT.get();
      if (!task.aborted) {
        task.waitNanos = nanos;
        task.simulationRuns.release();
        task.taskRuns.acquireUninterruptibly();
      }
      if (task.aborted) {
        throw new Crash();
      }
    }
  }

  /** Runs the task until it blocks or ends, and throws what it throws. True if it has ended. */
  boolean proceed() {
    switchToTask();
    if (thrown instanceof RuntimeException e) {
      throw e;
    } else if (thrown instanceof Error e) {
      throw e;
    }
    return finished;
  }

  /** How long the blocked task wants to wait. */
  long waitNanos() {
    return waitNanos;
  }

  /** Ends the blocked task with a {@link Crash}. */
  void abort() {
    aborted = true;
    switchToTask();
  }

  private void switchToTask() {
    taskRuns.release();
    simulationRuns.acquireUninterruptibly();
  }
}
