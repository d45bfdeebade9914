package io.lockstep.service;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether a renewal should wait for others. That pays if many clients renew independently.
 * It would only slow a client with many leases that sends each renewal after the previous response.
 * Owned by the service loop.
 */
final class RenewalLoad {
  static final int PER_SECOND_MIN = 100;

  /** A short pause of a member or of the network also ends the arrivals, but not in each wait. */
  private static final int SILENT_WAITS_MAX = 3;

  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private long secondBeganNanos;
  private int inThisSecond;
  private int inLastSecond;
  private long lastArrivalNanos;
  private long pausedUntilNanos;
  private int silentWaits;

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

  /** If nothing arrives in the second half of each wait, the clients wait for the responses. */
  void waitEnded(long nowNanos, long waitNanos) {
    boolean isSilent = nowNanos - lastArrivalNanos > waitNanos / 2;
    silentWaits = isSilent ? Math.min(silentWaits + 1, SILENT_WAITS_MAX) : 0;
    if (silentWaits == SILENT_WAITS_MAX) {
      pausedUntilNanos = nowNanos + PAUSE_NANOS;
    }
  }
}
