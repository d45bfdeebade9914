package io.lockstep.client.internal;

import io.lockstep.client.Grant.State;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.client.SnowflakeGenerator;
import io.lockstep.client.SnowflakeLayout;
import java.time.Duration;
import java.time.Instant;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The generator of Snowflake ids. Its timestamps never go back while it has one number, begin above
 * the number's {@code min_timestamp_ms}, and never pass the last {@code max_timestamp_ms}. Only
 * these three rules make the ids unique.
 *
 * <p>The clock keeps the timestamps near the leader's time, which is the limit less the time that
 * the lease has left. The generator looks at the lease once in each tick, a millisecond of that
 * clock.
 */
final class LeasedSnowflakes implements SnowflakeGenerator {
  /** A restore assumes that no limit was further ahead. */
  static final Duration TTL_MAX = Duration.ofSeconds(30);

  private static final long TICK_NANOS = 1_000_000;

  /**
   * A leased number.
   *
   * @param isRestored whether another cluster has replaced the one that granted the lease
   */
  record Worker(
      int number,
      long minTimestampMillis,
      LeaseTimer timer,
      BooleanSupplier isRestored,
      Runnable release) {}

  private final SnowflakeLayout layout;
  private final long epochMillis;
  private final Clock clock;
  private final long timeoutNanos;
  private final Supplier<Worker> pool;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile boolean closed;

  /** Null until the first id. */
  private @Nullable Worker worker;

  private long timestamp;
  private long tick;

  /** The ids of {@link #timestamp} that are left are those from {@code nextId} to {@code endId}. */
  private long nextId;

  private long endId;
  private long firstId;

  /** Takes no number from {@code pool} until the first id. */
  LeasedSnowflakes(SnowflakeLayout layout, Clock clock, Duration timeout, Supplier<Worker> pool) {
    this.layout = layout;
    this.epochMillis = layout.epoch().toEpochMilli();
    this.clock = clock;
    this.timeoutNanos = timeout.toNanos();
    this.pool = pool;
    this.tick = Math.floorDiv(clock.nanos(), TICK_NANOS) - 1;
  }

  @Override
  public long next() {
    long start = clock.nanos();
    acquireLock();
    try {
      if (Math.floorDiv(start, TICK_NANOS) > tick || nextId == endId) {
        awaitIds(start + timeoutNanos);
      }
      return nextId++;
    } finally {
      lock.unlock();
    }
  }

  /** The wait has a limit, because the threads before this one may each wait for the cluster. */
  private void acquireLock() {
    try {
      if (!lock.tryLock() && !lock.tryLock(timeoutNanos, TimeUnit.NANOSECONDS)) {
        throw error("unreachable", "Another thread still waits for a worker number. Try again.");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw interrupted();
    }
  }

  private void awaitIds(long deadline) {
    while (true) {
      long now = clock.nanos();
      if (closed) {
        throw error("closed", "The generator is closed. Create a new one.");
      }
      if (Math.floorDiv(now, TICK_NANOS) == tick) {
        // Parking would oversleep a good part of the next millisecond.
        Thread.onSpinWait();
        continue;
      }
      Worker current = worker;
      if (current == null) {
        replaceWorker();
        continue;
      }
      advance(current, now);
      if (nextId != endId) {
        return;
      } else if (Thread.currentThread().isInterrupted()) {
        throw interrupted();
      } else if (now - deadline >= 0) {
        throw error(
            "pool-exhausted",
            "An earlier holder, or the cluster before a restore, may have used the worker number "
                + current.number
                + " until "
                + Instant.ofEpochMilli(timestamp)
                + ". Try again later.");
      }
      LockSupport.parkNanos(TICK_NANOS);
    }
  }

  /** Begins a tick. No ids are left afterwards only if the timestamp has reached the limit. */
  private void advance(Worker current, long now) {
    // A limit from a restored cluster must not count, so it is read before the cluster is.
    Expiry expiry = current.timer.expiry();
    if (current.isRestored.getAsBoolean()) {
      current.timer.lose("a restore has replaced its cluster.");
    }
    if (current.timer.state() == State.LOST) {
      replaceWorker();
      return;
    }
    current.timer.check();
    long leaderMillis = expiry.maxTimestampMillis() - ticksUntil(expiry.deadline(), now);
    long wanted = Math.max(leaderMillis, nextId == endId ? timestamp + 1 : timestamp);
    long allowed = Math.min(wanted, expiry.maxTimestampMillis());
    if (allowed > timestamp) {
      long base = idOf(allowed, current.number);
      firstId = base + firstCounter(allowed);
      nextId = firstId;
      endId = base + (1L << layout.counterBits());
      timestamp = allowed;
    }
    tick = Math.floorDiv(now, TICK_NANOS);
  }

  /**
   * Scatters the low bits, by which programs choose a table or a partition. The counter leaves room
   * for twice the ids of the last timestamp, so that a busy generator keeps its rate.
   */
  private int firstCounter(long timestampMillis) {
    long furtherIds = Math.max(0, nextId - firstId - 1);
    long choices = (1L << layout.counterBits()) - 2 * furtherIds;
    return choices <= 1 ? 0 : new SplittableRandom(timestampMillis).nextInt((int) choices);
  }

  private static long ticksUntil(long deadline, long now) {
    return Math.floorDiv(deadline, TICK_NANOS) - Math.floorDiv(now, TICK_NANOS);
  }

  private long idOf(long timestampMillis, int number) {
    int lowBits = layout.workerBits() + layout.counterBits();
    long time = timestampMillis - epochMillis;
    if (time < 0 || time > Long.MAX_VALUE >>> lowBits) {
      throw error(
          "ids-exhausted",
          "The cluster's time "
              + Instant.ofEpochMilli(timestampMillis)
              + " does not fit into "
              + layout
              + ". Check the epoch, and the clocks of the nodes.");
    }
    return (time << lowBits) | ((long) number << layout.counterBits());
  }

  private void replaceWorker() {
    nextId = endId;
    Worker old = worker;
    Worker leased = pool.get();
    worker = leased;
    timestamp = leased.minTimestampMillis;
    if (old != null) {
      old.release.run();
    }
  }

  @Override
  public void close() {
    closed = true;
    lock.lock();
    try {
      nextId = endId;
      if (worker != null) {
        worker.release.run();
      }
    } finally {
      lock.unlock();
    }
  }

  private static LockstepException interrupted() {
    return error("interrupted", "The call was interrupted.");
  }

  private static LockstepException error(String code, String message) {
    return LockstepException.of(code, Outcome.NOT_APPLIED, 0, message, null);
  }
}
