package io.lockstep.service;

import io.lockstep.raft.node.Loop;
import io.lockstep.raft.node.NodeClock;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;

/** A clock and a loop whose time only a test advances. The clock overflows after a millisecond. */
final class ManualTime implements Loop, NodeClock {
  private record Task(long atNanos, long number, Runnable action) implements Comparable<Task> {
    @Override
    public int compareTo(Task other) {
      int byTime = Long.signum(atNanos - other.atNanos);
      return byTime != 0 ? byTime : Long.compare(number, other.number);
    }
  }

  private final PriorityQueue<Task> tasks = new PriorityQueue<>();
  private long nowNanos = Long.MAX_VALUE - 999_000;
  private long added;

  @Override
  public long nanoTime() {
    return nowNanos;
  }

  @Override
  public void execute(Runnable task) {
    executeAfter(0, task);
  }

  @Override
  public void executeAfter(long delayNanos, Runnable task) {
    tasks.add(new Task(nowNanos + delayNanos, added++, task));
  }

  /** The time {@code millis} from now. */
  long in(long millis) {
    return nowNanos + TimeUnit.MILLISECONDS.toNanos(millis);
  }

  /** Advances the time, and runs the tasks that become due in their order. */
  void advance(long millis) {
    long end = in(millis);
    while (!tasks.isEmpty() && tasks.peek().atNanos() - end <= 0) {
      Task next = tasks.remove();
      nowNanos += Math.max(0, next.atNanos() - nowNanos);
      next.action().run();
    }
    nowNanos = end;
  }
}
