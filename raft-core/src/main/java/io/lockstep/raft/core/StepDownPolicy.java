package io.lockstep.raft.core;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.TransferCause;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a leader steps down (thesis 4.2.2, 6.2), and when it transfers its leadership
 * because another member would be a better leader.
 */
final class StepDownPolicy {
  /** After this many maximum election timeouts, a single faster voter is enough. */
  private static final int LONG_STALL_TIMEOUTS = 3;

  private final RaftContext member;
  private final Replication replication;
  private final LeadershipTransfer transfer;
  private final DiskComparison disks;
  private boolean removed;

  /**
   * True from the end of a process pause until a quorum responds again. The leader then transfers
   * its leadership.
   */
  private boolean resumed;

  private long resumedNanos;

  StepDownPolicy(
      RaftContext member,
      Replication replication,
      LeadershipTransfer transfer,
      DiskComparison disks) {
    this.member = member;
    this.replication = replication;
    this.transfer = transfer;
    this.disks = disks;
  }

  /** Called at the start of each step. {@code gapNanos} is the time since the previous step. */
  void advance(long gapNanos) {
    boolean paused = gapNanos > member.electionNanosMax && !resumed;
    if (paused) {
      resumed = true;
      resumedNanos = member.nowNanos;
    }
    if (paused || member.log.flushed() == member.log.lastIndex()) {
      disks.endStall();
    }
  }

  /** Whether the leader must append an empty entry for the {@link DiskComparison}. */
  boolean probeDue() {
    return diskSlow() && disks.needsProbe();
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
    } else if (diskSlow() && disks.isQuorumFaster()) {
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
   * Whether the disk has stalled, and another leader would do better. A single faster voter helps
   * only if the others lack entries that this leader cannot read or send. It counts late, because
   * its election may need the vote of a slow disk.
   */
  private boolean diskStalled() {
    return disks.stalled(member.electionNanosMax) && disks.isQuorumFaster()
        || disks.stalled(LONG_STALL_TIMEOUTS * member.electionNanosMax) && disks.isAnyVoterFaster();
  }

  private boolean diskSlow() {
    return disks.stalled(member.electionNanosMin / 2);
  }

  /** After a pause of this process, the leader waits one minimum election timeout for answers. */
  private boolean quorumLost(long silence) {
    boolean waits = resumed && member.since(resumedNanos) < member.electionNanosMin;
    return silence > member.electionNanosMax && !waits;
  }
}
