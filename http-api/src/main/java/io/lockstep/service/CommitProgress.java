package io.lockstep.service;

import java.util.concurrent.TimeUnit;

/** Detects that a leader commits nothing although its log has uncommitted entries. */
final class CommitProgress {
  private final long stallNanosMax;
  private long commitIndex;
  private boolean pending;

  /** When the commit index last advanced or uncommitted entries appeared, whichever is later. */
  private long sinceNanos;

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
    if (!pending || !pendingBefore || newCommitIndex != commitIndex) {
      commitIndex = newCommitIndex;
      sinceNanos = nowNanos;
    }
    return nowNanos - sinceNanos > stallNanosMax;
  }
}
