package io.lockstep.client.internal;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the callers of one batch that have not taken their results yet. They wake one after the
 * other, and most make their next call at once. A batch that left after the first of those calls
 * would be small, so {@link Batches} waits briefly for the others.
 */
final class WakingCallers {
  /** No call waits longer for others, which may be slow or may never call again. */
  static final long WAIT_MAX = Duration.ofMillis(5).toNanos();

  private final AtomicInteger count = new AtomicInteger();
  private final Runnable whenAllAwake;
  private volatile long respondedAt;

  WakingCallers(Runnable whenAllAwake) {
    this.whenAllAwake = whenAllAwake;
  }

  void add() {
    count.incrementAndGet();
  }

  /** Notes that a caller has its result, or has given up. */
  void remove() {
    if (count.decrementAndGet() == 0) {
      whenAllAwake.run();
    }
  }

  void responded(long now) {
    respondedAt = now;
  }

  /** Returns the nanoseconds for which further calls of these callers are likely, or 0. */
  long timeLeft(long now) {
    return count.get() > 0 ? Math.max(0, respondedAt + WAIT_MAX - now) : 0;
  }
}
