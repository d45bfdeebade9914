package io.lockstep.raft.core;

/**
 * Decides when a leader steps down (thesis 4.2.2, 6.2), and when it transfers its leadership
 * because another member would be a better leader.
 */
final class StepDownPolicy {
  enum Action {
    LEAD,
    STEP_DOWN,
    TRANSFER,

    /** Transfer only to a voter that holds the whole log. */
    TRANSFER_IF_COMPLETE
  }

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
      transfer.begin(null);
    }
  }

  /** Called on each tick, after {@link LeadershipTransfer#tick}. */
  Action next() {
    long silence = replication.quorumSilenceNanos();
    boolean answered = resumed && silence <= member.since(resumedNanos);
    resumed &= !answered;
    if (removed && !transfer.pending() || diskStalled() || quorumLost(silence)) {
      return Action.STEP_DOWN;
    }
    if (answered || member.stateCheck.diverged() && !transfer.pending()) {
      return Action.TRANSFER;
    }
    return diskStalled(member.electionNanosMin / 2) ? Action.TRANSFER_IF_COMPLETE : Action.LEAD;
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
