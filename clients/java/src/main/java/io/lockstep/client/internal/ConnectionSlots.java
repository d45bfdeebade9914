package io.lockstep.client.internal;

import java.io.IOException;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * Limits the connections that short requests use at once. A request needs a slot, and further
 * requests wait in order. Renewals, waits and streams need no slot.
 */
final class ConnectionSlots {
  static final int CALLS_MAX = 64;

  /** Only releases may use these further slots. */
  static final int RESERVED = 2;

  /** Who waits for a slot. A free slot goes to the first of these that may use it. */
  enum Priority {
    RELEASE(CALLS_MAX + RESERVED),
    BATCH(CALLS_MAX),
    CALL(CALLS_MAX);

    private final int limit;

    Priority(int limit) {
      this.limit = limit;
    }
  }

  /** The time was over before a slot became free. That is no fault of the node. */
  static final class NoneFree extends IOException {
    private static final long serialVersionUID = 1;
  }

  /** The claim of one call or batch to a slot. Only its thread uses it. */
  final class Slot implements AutoCloseable {
    private final Priority priority;
    private boolean held;

    private Slot(Priority priority) {
      this.priority = priority;
    }

    /** Takes a slot, unless this has one. Returns whether it had to wait. */
    boolean take(LongSupplier timeLeft) throws NoneFree, InterruptedException {
      if (held) {
        return false;
      }
      CountDownLatch turn = enter(priority);
      boolean waits = turn.getCount() > 0;
      try {
        while (waits && !held) {
          long left = timeLeft.getAsLong();
          if (left <= 0) {
            throw new NoneFree();
          }
          held = turn.await(left, TimeUnit.NANOSECONDS) && timeLeft.getAsLong() > 0;
        }
        held = true;
        return waits;
      } finally {
        if (!held) {
          withdraw(priority, turn);
        }
      }
    }

    /** Gives the slot back. A later {@link #take} queues again. */
    @Override
    public void close() {
      if (held) {
        held = false;
        free();
      }
    }
  }

  private final ReentrantLock lock = new ReentrantLock();
  private final Map<Priority, Set<CountDownLatch>> queues = new EnumMap<>(Priority.class);
  private volatile int used;

  Slot claim(Priority priority) {
    return new Slot(priority);
  }

  int used() {
    return used;
  }

  /** Returns the number of calls and batches that wait for a slot. */
  int queued() {
    lock.lock();
    try {
      return queues.values().stream().mapToInt(Set::size).sum();
    } finally {
      lock.unlock();
    }
  }

  private CountDownLatch enter(Priority priority) {
    lock.lock();
    try {
      if (used < priority.limit) {
        setUsed(used + 1);
        return new CountDownLatch(0);
      }
      CountDownLatch turn = new CountDownLatch(1);
      queueOf(priority).add(turn);
      return turn;
    } finally {
      lock.unlock();
    }
  }

  private void withdraw(Priority priority, CountDownLatch turn) {
    lock.lock();
    try {
      if (!queueOf(priority).remove(turn)) {
        free(); // Its turn has come meanwhile.
      }
    } finally {
      lock.unlock();
    }
  }

  private void free() {
    lock.lock();
    try {
      for (Map.Entry<Priority, Set<CountDownLatch>> queue : queues.entrySet()) {
        if (used <= queue.getKey().limit && !queue.getValue().isEmpty()) {
          Iterator<CountDownLatch> turns = queue.getValue().iterator();
          turns.next().countDown();
          turns.remove();
          return;
        }
      }
      setUsed(used - 1);
    } finally {
      lock.unlock();
    }
  }

  private void setUsed(int count) {
    assert lock.isHeldByCurrentThread() && count >= 0;
    used = count;
  }

  private Set<CountDownLatch> queueOf(Priority priority) {
    return queues.computeIfAbsent(priority, none -> new LinkedHashSet<>());
  }
}
