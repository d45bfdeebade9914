package io.lockstep.raft.node;

import io.lockstep.raft.RaftStatus;
import java.util.concurrent.TimeUnit;

/**
 * Lets a quiet follower collect committed entries, so that it wakes the apply loop and publishes
 * once for many commits. Owned by the raft loop, except {@link #setQuiet}.
 */
final class ApplyPace {
  /** The first turn after this time passes the collected entries on. */
  static final long BATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final NodeClock clock;
  private volatile boolean isQuiet;
  private boolean isCollecting;
  private long collectsSinceNanos;

  ApplyPace(NodeClock clock) {
    this.clock = clock;
  }

  /** See {@link RaftHandle#setQuiet}. */
  void setQuiet(boolean isQuiet) {
    this.isQuiet = isQuiet;
  }

  /**
   * Whether the committed entries wait for more. They wait only while the log has uncommitted
   * entries, so the last commit of a burst is applied at once.
   */
  boolean collects(RaftStatus status, boolean hasEntries, boolean hasReads) {
    boolean expectsCommit = !status.isLeader() && status.commitIndex() < status.lastLog().index();
    if (!isQuiet || !expectsCommit || !hasEntries || hasReads) {
      isCollecting = false;
    } else if (isCollecting) {
      isCollecting = clock.nanoTime() - collectsSinceNanos < BATCH_NANOS;
    } else {
      isCollecting = true;
      collectsSinceNanos = clock.nanoTime();
    }
    return isCollecting;
  }
}
