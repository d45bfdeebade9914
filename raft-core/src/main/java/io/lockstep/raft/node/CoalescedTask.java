package io.lockstep.raft.node;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs a task on a loop. If {@link #schedule} is called several times before the task begins, the
 * task runs once.
 */
public final class CoalescedTask {
  /** The tasks that {@link #scheduleAtEndOf} holds back. */
  private static final ScopedValue<List<CoalescedTask>> HELD = ScopedValue.newInstance();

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
    if (HELD.isBound()) {
      List<CoalescedTask> held = HELD.get();
      if (!held.contains(this)) {
        held.add(this);
      }
    } else if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
      loop.execute(turn);
    }
  }

  /**
   * Runs {@code work}, which must be short, and delays its calls of {@link #schedule} until it
   * ends. So a loop wakes once, and finds all that {@code work} has queued. Other threads can still
   * schedule the same tasks at once.
   */
  public static void scheduleAtEndOf(Runnable work) {
    List<CoalescedTask> held = new ArrayList<>();
    try {
      ScopedValue.where(HELD, held).run(work);
    } finally {
      held.forEach(CoalescedTask::schedule);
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
