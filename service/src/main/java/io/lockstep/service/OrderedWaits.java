package io.lockstep.service;

import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Clients that wait until this node's published state satisfies a condition for a key. For example,
 * the key is a revision, and the condition is that the state has reached it. The waits are sorted
 * by key, then by arrival. Thread-safe.
 *
 * @param <K> the type of the keys
 */
final class OrderedWaits<K extends Comparable<? super K>> {
  private final Predicate<K> condition;
  private final Sweeper sweeper;
  private final int waitsMax;
  private final ConcurrentSkipListMap<Position<K>, Wait> waits =
      new ConcurrentSkipListMap<>(
          Comparator.<Position<K>, K>comparing(Position::key).thenComparingLong(Position::number));
  private final AtomicInteger outstanding = new AtomicInteger();
  private final AtomicLong numbers = new AtomicLong();
  private volatile boolean stopping;

  /**
   * Creates an instance without waits.
   *
   * @param condition tests whether the published state satisfies the condition for a key
   */
  OrderedWaits(Predicate<K> condition, Sweeper sweeper, int waitsMax) {
    this.condition = condition;
    this.sweeper = sweeper;
    this.waitsMax = waitsMax;
  }

  private record Position<K>(K key, long number) {}

  private final class Wait implements Sweeper.Task {
    private final Position<K> position;
    private final long deadlineNanos;
    private final ReadCallback callback;
    private final AtomicBoolean done = new AtomicBoolean();

    Wait(Position<K> position, long deadlineNanos, ReadCallback callback) {
      this.position = position;
      this.deadlineNanos = deadlineNanos;
      this.callback = callback;
    }

    @Override
    public boolean sweep(long nowNanos) {
      if (nowNanos - deadlineNanos >= 0) {
        finish(RequestRefusal.NOT_REACHED);
      }
      return done.get();
    }

    void finish(@Nullable RequestRefusal refusal) {
      waits.remove(position);
      if (done.compareAndSet(false, true)) {
        outstanding.decrementAndGet();
        if (refusal == null) {
          callback.current();
        } else {
          callback.refused(refusal);
        }
      }
    }
  }

  /** Calls {@code callback} when the published state satisfies the condition for {@code key}. */
  void await(K key, long deadlineNanos, ReadCallback callback) {
    if (outstanding.incrementAndGet() > waitsMax) {
      outstanding.decrementAndGet();
      callback.refused(RequestRefusal.OVERLOADED);
      return;
    }
    Wait wait = new Wait(new Position<>(key, numbers.incrementAndGet()), deadlineNanos, callback);
    waits.put(wait.position, wait);
    // Test the condition only after adding the wait. Otherwise a publish in between would be
    // missed.
    if (condition.test(key)) {
      wait.finish(null);
    } else if (stopping) {
      wait.finish(RequestRefusal.SHUTTING_DOWN);
    } else {
      sweeper.add(wait);
    }
  }

  int outstanding() {
    return outstanding.get();
  }

  /** The least key; null if there are no waits. */
  @Nullable K first() {
    return keyOf(waits.firstEntry());
  }

  /** The next greater key; null if there is none. */
  @Nullable K after(K key) {
    return keyOf(waits.higherEntry(new Position<>(key, Long.MAX_VALUE)));
  }

  private @Nullable K keyOf(Map.@Nullable Entry<Position<K>, Wait> entry) {
    return entry == null ? null : entry.getKey().key();
  }

  /** Ends the waits with this key, because the published state satisfies their condition. */
  void complete(K key) {
    waits
        .subMap(new Position<>(key, 0), new Position<>(key, Long.MAX_VALUE))
        .values()
        .forEach(wait -> wait.finish(null));
  }

  /** Refuses all present and future waits. */
  void shutDown() {
    stopping = true;
    waits.values().forEach(wait -> wait.finish(RequestRefusal.SHUTTING_DOWN));
  }
}
