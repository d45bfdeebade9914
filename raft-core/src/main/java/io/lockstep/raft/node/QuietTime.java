package io.lockstep.raft.node;

import java.util.concurrent.TimeUnit;

/**
 * Measures how long the log has been quiet. It sets a timer only while somebody asks, so an idle
 * node has none. Owned by the apply loop.
 */
final class QuietTime {
  static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** The most work of a quiet interval. That is about 500 small writes a second. */
  static final long QUIET_BYTES_MAX = 1 << 20;

  private final Loop apply;
  private final Runnable intervalEnded;
  private long workBytes;
  private int quietIntervals;
  private boolean measuring;

  /** The measurement goes on only if {@code intervalEnded} calls {@link #hasLasted} again. */
  QuietTime(Loop apply, Runnable intervalEnded) {
    this.apply = apply;
    this.intervalEnded = intervalEnded;
  }

  void addWork(long bytes) {
    workBytes += bytes;
  }

  /** Whether the last intervals were quiet. If not, measures another one. */
  boolean hasLasted(int intervals) {
    if (!measuring && quietIntervals < intervals) {
      measuring = true;
      workBytes = 0;
      apply.executeAfter(INTERVAL_NANOS, this::endInterval);
    }
    return quietIntervals >= intervals;
  }

  private void endInterval() {
    measuring = false;
    quietIntervals = workBytes <= QUIET_BYTES_MAX ? quietIntervals + 1 : 0;
    intervalEnded.run();
    if (!measuring) {
      quietIntervals = 0;
    }
  }
}
