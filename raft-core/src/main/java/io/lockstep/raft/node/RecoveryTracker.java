package io.lockstep.raft.node;

import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.RecoveryStatus;
import io.lockstep.raft.spi.CommitMark;

/**
 * Determines the {@link RecoveryStatus}. Owned by the raft loop; any thread may read the status.
 */
final class RecoveryTracker {
  private final LogWriter log;
  private final NodeListener listener;
  private CommitMark mark = CommitMark.UNKNOWN;
  private volatile RecoveryStatus status = RecoveryStatus.REPLAYING;

  RecoveryTracker(LogWriter log, NodeListener listener) {
    this.log = log;
    this.listener = listener;
  }

  RecoveryStatus status() {
    return status;
  }

  void begin(Recovery found) {
    mark = found.mark();
    if (!mark.complete()) {
      change(RecoveryStatus.UNVERIFIED);
    } else if (found.log().committed() < mark.requiredIndex()) {
      change(RecoveryStatus.ENTRIES_MISSING);
    }
  }

  /**
   * Ends the recovery when the state has reached the mark, or when a leader has confirmed it. A
   * confirmed state includes all entries that were committed before this start.
   */
  void update(RaftStatus now) {
    if (status.isDone()) {
      return;
    }
    boolean reached = mark.complete() && now.appliedIndex() >= mark.requiredIndex();
    if (reached || now.confirmedAtNanos() != RaftStatus.NEVER) {
      if (!mark.complete()) {
        log.add(new LogOperation.CompleteMark());
        log.wakeUp();
      }
      change(RecoveryStatus.DONE);
    }
  }

  private void change(RecoveryStatus next) {
    status = next;
    listener.recoveryChanged(next);
  }
}
