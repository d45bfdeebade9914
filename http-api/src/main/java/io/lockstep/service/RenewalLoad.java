package io.lockstep.service;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether a renewal should wait for others. That pays if many clients renew independently.
 * It would only slow a client that sends each renewal after the previous response. Owned by the
 * service loop.
 */
final class RenewalLoad {
  static final int PER_SECOND_MIN = 100;

  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private long secondBeganNanos;
  private int inThisSecond;
  private int inLastSecond;
  private long lastArrivalNanos;
  private long pausedUntilNanos;

  RenewalLoad(long nowNanos) {
    secondBeganNanos = nowNanos;
    pausedUntilNanos = nowNanos;
  }

  void arrived(long nowNanos) {
    long elapsed = nowNanos - secondBeganNanos;
    if (elapsed >= SECOND_NANOS) {
      inLastSecond = elapsed < 2 * SECOND_NANOS ? inThisSecond : 0;
      inThisSecond = 0;
      secondBeganNanos = nowNanos;
    }
    inThisSecond++;
    lastArrivalNanos = nowNanos;
  }

  /** Whether the renewal that arrived last should wait. */
  boolean isWorthWaiting() {
    return inLastSecond >= PER_SECOND_MIN && lastArrivalNanos - pausedUntilNanos >= 0;
  }

  /** If nothing has arrived in the second half of a wait, the clients wait for its responses. */
  void waitEnded(long nowNanos, long waitNanos) {
    if (nowNanos - lastArrivalNanos > waitNanos / 2) {
      pausedUntilNanos = nowNanos + PAUSE_NANOS;
    }
  }
}
