package io.lockstep.service;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether a renewal should wait for others to share its log entry. Waiting saves entries if
 * many clients renew independently. It only slows a client with many leases that sends each renewal
 * after the previous response. Owned by the service loop.
 */
final class RenewalLoad {
  static final int PER_SECOND_MIN = 100;

  /** A short stall of a node or the network can cause one idle window, but rarely this many. */
  private static final int IDLE_WINDOWS_MAX = 3;

  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The time for which renewals skip the wait after too many idle windows. */
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private long secondBeganNanos;
  private int inThisSecond;
  private int inLastSecond;
  private long lastArrivalNanos;
  private long pausedUntilNanos;
  private int idleWindows;

  RenewalLoad(long nowNanos) {
    secondBeganNanos = nowNanos;
    pausedUntilNanos = nowNanos;
  }

  void recordArrival(long nowNanos) {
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

  /**
   * Records the end of a batch's window. A window is idle if no renewal arrived in its second half.
   * Several idle windows in a row show that the clients wait for responses, so the waiting pauses.
   */
  void recordWindowEnd(long nowNanos, long windowNanos) {
    boolean isIdle = nowNanos - lastArrivalNanos > windowNanos / 2;
    idleWindows = isIdle ? Math.min(idleWindows + 1, IDLE_WINDOWS_MAX) : 0;
    if (idleWindows == IDLE_WINDOWS_MAX) {
      pausedUntilNanos = nowNanos + PAUSE_NANOS;
    }
  }
}
