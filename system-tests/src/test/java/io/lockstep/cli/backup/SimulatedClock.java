package io.lockstep.cli.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.Semaphore;

/** Runs one thread at a time, in the order of simulated time, so that a run is repeatable. */
final class SimulatedClock {
  /** Runs a task, or wakes a thread. */
  private record Event(long millis, long number, Runnable action, boolean wakes) {}

  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::millis).thenComparingLong(Event::number));
  private long millis = Instant.parse("2027-01-04T00:00:00Z").toEpochMilli();
  private long count;

  long millis() {
    return millis;
  }

  /** The task must not wait. */
  void after(Duration delay, Runnable task) {
    events.add(new Event(millis + delay.toMillis(), count++, task, false));
  }

  /** The thread must call {@link #leave} before it ends. */
  void start(Thread thread) {
    events.add(new Event(millis, count++, thread::start, true));
  }

  /** Lets the other threads run for this time. */
  void pass(Duration time) throws InterruptedException {
    Semaphore woken = new Semaphore(0);
    events.add(new Event(millis + time.toMillis(), count++, woken::release, true));
    leave();
    woken.acquire();
  }

  /** Runs the tasks up to the next thread, and wakes that one. */
  void leave() {
    Event next;
    do {
      next = events.remove();
      millis = next.millis;
      next.action.run();
    } while (!next.wakes);
  }
}
