package io.lockstep.raft.core;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.TransferCause;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a leader steps down (thesis 4.2.2, 6.2), and when it transfers its leadership
 * because another member would be a better leader.
 */
final class StepDownPolicy {

  private final RaftContext member;
  private final Replication replication;
  private final LeadershipTransfer transfer;
  private boolean removed;

  /** When the log last completed a flush or had nothing to flush. */
  private long flushNanos;

  /**
   * True from the end of a process pause until a quorum responds again. The leader then transfers
   * its leadership.
   */
  private boolean resumed;

  private long resumedNanos;

  StepDownPolicy(RaftContext member, Replication replication, LeadershipTransfer transfer) {
    this.member = member;
    this.replication = replication;
    this.transfer = transfer;
    this.flushNanos = member.nowNanos;
  }

  /** Called at the start of each step. {@code gapNanos} is the time since the previous step. */
  void advance(long gapNanos) {
    boolean paused = gapNanos > member.electionNanosMax && !resumed;
    if (paused) {
      resumed = true;
      resumedNanos = member.nowNanos;
    }
    if (paused || member.log.flushed() == member.log.lastIndex()) {
      flushNanos = member.nowNanos;
    }
  }

  void logFlushed() {
    flushNanos = member.nowNanos;
  }

  /**
   * The committed membership no longer lists the leader as a voter. The leader tries once to
   * transfer its leadership, and then steps down.
   */
  void removed() {
    if (!removed) {
      removed = true;
      transfer.begin(null, TransferCause.REMOVED);
    }
  }

  /**
   * Begins a transfer if one is due. Called on each tick, after {@link LeadershipTransfer#tick}.
   *
   * @return why the leader must step down now; null if it continues
   */
  @Nullable String tick() {
    long silence = replication.quorumSilenceNanos();
    boolean answered = resumed && silence <= member.since(resumedNanos);
    resumed &= !answered;
    String reason = reasonToStepDown(silence);
    if (reason != null) {
      return reason;
    }
    if (answered) {
      transfer.begin(null, TransferCause.PAUSED);
    } else if (member.stateCheck.diverged() && !transfer.pending()) {
      transfer.begin(null, TransferCause.DIVERGED);
    } else if (diskStalled(member.electionNanosMin / 2)) {
      transfer.beginIfCaughtUp(TransferCause.DISK_SLOW);
    }
    return null;
  }

  private @Nullable String reasonToStepDown(long silence) {
    if (removed && !transfer.pending()) {
      return TransferCause.REMOVED.text();
    }
    if (diskStalled()) {
      return "this node's disk has completed no write " + forTimeout();
    }
    return quorumLost(silence)
        ? "no majority of the voters has answered " + forTimeout() + afterPause()
        : null;
  }

  /**
   * Explains why the leader steps down for a later term.
   *
   * @param transferred whether {@code from} campaigns because a leader has told it to
   */
  String laterTerm(NodeId from, long term, boolean transferred) {
    String because = " because " + transfer.cause().text();
    if (transferred && term == member.term() + 1) {
      return "transferred leadership to " + from + because;
    }
    String seen = from + " is in the later term " + term;
    return seen
        + (transfer.pending() ? ", during a transfer of leadership" + because : afterPause());
  }

  private String forTimeout() {
    return "for more than " + member.options.electionTimeoutMillisMax() + " ms";
  }

  private String afterPause() {
    return resumed ? ", after " + TransferCause.PAUSED.text() : "";
  }

  /**
   * Whether the disk has stalled for longer than the maximum election timeout. Always false for the
   * cluster's only voter, because no other member could lead.
   */
  private boolean diskStalled() {
    return diskStalled(member.electionNanosMax) && !member.alone();
  }

  private boolean diskStalled(long nanos) {
    return member.log.flushed() < member.log.lastIndex() && member.since(flushNanos) > nanos;
  }

  /** After a pause of this process, the leader waits one minimum election timeout for answers. */
  private boolean quorumLost(long silence) {
    boolean waits = resumed && member.since(resumedNanos) < member.electionNanosMin;
    return silence > member.electionNanosMax && !waits;
  }
}
