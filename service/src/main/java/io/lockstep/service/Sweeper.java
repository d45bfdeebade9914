package io.lockstep.service;

import io.lockstep.raft.node.Loop;
import io.lockstep.raft.node.NodeClock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Calls unfinished tasks periodically on the service loop, so that they can time out or retry. Uses
 * no timer while there are no tasks. {@link #add} is callable from any thread.
 */
final class Sweeper {
  interface Task {
    /** Handles deadlines and retries that are due. Returns true if the task is finished. */
    boolean sweep(long nowNanos);
  }

  private final Loop service;
  private final NodeClock clock;
  private final long periodNanos;
  private final ConcurrentLinkedQueue<Task> added = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private List<Task> tasks = new ArrayList<>();

  Sweeper(Loop service, NodeClock clock, long periodMillis) {
    this.service = service;
    this.clock = clock;
    this.periodNanos = TimeUnit.MILLISECONDS.toNanos(periodMillis);
  }

  void add(Task task) {
    added.add(task);
    schedule();
  }

  private void schedule() {
    if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
      service.executeAfter(periodNanos, this::sweep);
    }
  }

  private void sweep() {
    long now = clock.nanoTime();
    List<Task> unfinished = new ArrayList<>();
    for (Task task : tasks) {
      if (!task.sweep(now)) {
        unfinished.add(task);
      }
    }
    @Nullable Task task;
    while ((task = added.poll()) != null) {
      if (!task.sweep(now)) {
        unfinished.add(task);
      }
    }
    tasks = unfinished;
    scheduled.set(false);
    if (!tasks.isEmpty() || !added.isEmpty()) {
      schedule();
    }
  }
}
