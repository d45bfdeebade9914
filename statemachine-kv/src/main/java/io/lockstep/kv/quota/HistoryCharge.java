package io.lockstep.kv.quota;

/**
 * The history that the recent writes of a prefix or a user have created: a leaky bucket.
 *
 * @param atMillis the cluster time at which the charge was {@code bytes}
 */
public record HistoryCharge(long bytes, long atMillis) {
  /** No recent writes. */
  public static final HistoryCharge NONE = new HistoryCharge(0, 0);

  /** Even a write that was far larger than the budget is forgotten after this many periods. */
  private static final int PERIODS_MAX = 6;

  /** The charge at the time {@code now}, if it shrinks by {@code budget} in each period. */
  public long bytesAt(long now, long budget, long periodMillis) {
    long elapsed = now - atMillis;
    return elapsed >= PERIODS_MAX * periodMillis
        ? 0
        : Math.max(0, bytes - budget * elapsed / periodMillis);
  }
}
