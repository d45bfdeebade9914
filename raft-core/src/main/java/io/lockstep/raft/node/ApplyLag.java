package io.lockstep.raft.node;

import io.lockstep.raft.RaftStatus;
import java.util.concurrent.TimeUnit;

/** Detects that committed entries wait long for the state machine. Owned by the raft loop. */
final class ApplyLag {
  private static final long LONG_NANOS = TimeUnit.SECONDS.toNanos(5);

  private long awaitedIndex;
  private long sinceNanos;
  private boolean isLong;

  void update(RaftStatus status, long nowNanos) {
    if (status.appliedIndex() >= awaitedIndex) {
      awaitedIndex = status.commitIndex();
      sinceNanos = nowNanos;
    }
    isLong = nowNanos - sinceNanos > LONG_NANOS;
  }

  boolean isLong() {
    return isLong;
  }
}
