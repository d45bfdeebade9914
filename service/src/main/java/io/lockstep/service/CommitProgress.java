package io.lockstep.service;

import java.util.concurrent.TimeUnit;

/**
 * Detects that a leader commits nothing although its log has uncommitted entries. Slow commits are
 * no stall: the limit grows by twice the longest wait that a commit has recently ended.
 */
final class CommitProgress {
  private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** A longer wait was an outage, and says nothing about the next commit. */
  private static final long SLOW_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  private final long stallNanosMax;
  private long commitIndex;
  private boolean pending;

  /** When the commit index last advanced or uncommitted entries appeared, whichever is later. */
  private long sinceNanos;

  private long slowNanos;
  private long slowAtNanos;
  private long checkedNanos;

  CommitProgress(long stallMillisMax) {
    stallNanosMax = TimeUnit.MILLISECONDS.toNanos(stallMillisMax);
  }

  /**
   * Whether uncommitted entries have waited for longer than the limit. The time between two calls
   * counts only if entries were uncommitted at both calls, because a call may be delayed.
   */
  boolean isStalled(long lastIndex, long newCommitIndex, long nowNanos) {
    boolean pendingBefore = pending;
    pending = lastIndex > newCommitIndex;
    if (pendingBefore && newCommitIndex != commitIndex) {
      recordWait(checkedNanos - sinceNanos, nowNanos);
    }
    checkedNanos = nowNanos;
    if (!pending || !pendingBefore || newCommitIndex != commitIndex) {
      commitIndex = newCommitIndex;
      sinceNanos = nowNanos;
    }
    return nowNanos - sinceNanos > stallNanosMax + 2 * recentWaitNanos(sinceNanos);
  }

  /** A similar wait replaces the longest one, so that steady slow commits never let it expire. */
  private void recordWait(long nanos, long nowNanos) {
    if (nanos <= SLOW_NANOS_MAX && nanos > recentWaitNanos(nowNanos) / 2) {
      slowNanos = nanos;
      slowAtNanos = nowNanos;
    }
  }

  private long recentWaitNanos(long nowNanos) {
    return nowNanos - slowAtNanos <= RECENT_NANOS ? slowNanos : 0;
  }
}
