package io.lockstep.raft.node;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs a task on a loop. If {@link #schedule} is called several times before the task begins, the
 * task runs once.
 */
public final class CoalescedTask {
  private final Loop loop;
  private final Runnable task;
  private final Runnable turn = this::run;
  private final AtomicBoolean scheduled = new AtomicBoolean();

  public CoalescedTask(Loop loop, Runnable task) {
    this.loop = loop;
    this.task = task;
  }

  /** Callable from any thread. The work for the task must be queued before this call. */
  public void schedule() {
    if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
      loop.execute(turn);
    }
  }

  /** Calls {@link #schedule} after at least {@code delayNanos}. */
  void scheduleAfter(long delayNanos) {
    loop.executeAfter(delayNanos, this::schedule);
  }

  private void run() {
    scheduled.set(false);
    task.run();
  }
}
