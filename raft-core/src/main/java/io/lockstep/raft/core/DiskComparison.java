package io.lockstep.raft.core;

/**
 * Finds out whether other voters store entries faster than a leader whose disk stalls.
 *
 * <p>A follower that is ahead proves nothing: equally slow disks finish their writes at different
 * moments, and the follower's disk may have become slow since its last write. So the leader appends
 * an empty entry during the stall, and measures how soon the others acknowledge it.
 */
final class DiskComparison {
  /** A stall spans several writes when the log begins a segment or deletes old ones. */
  private static final int FASTER_FACTOR = 4;

  private static final long NOT_ACKNOWLEDGED = Long.MAX_VALUE;

  private final RaftContext member;
  private final Replication replication;

  /** When the log last completed a flush or had nothing to flush. */
  private long flushNanos;

  private boolean probedThisStall;
  private long probeIndex;
  private long probeNanos;
  private long firstVoterNanos = NOT_ACKNOWLEDGED;
  private long quorumNanos = NOT_ACKNOWLEDGED;

  DiskComparison(RaftContext member, Replication replication) {
    this.member = member;
    this.replication = replication;
    this.flushNanos = member.nowNanos;
  }

  void endStall() {
    flushNanos = member.nowNanos;
    probedThisStall = false;
  }

  /** Whether the leader's disk has completed no write for longer than {@code nanos}. */
  boolean stalled(long nanos) {
    return member.log.flushed() < member.log.lastIndex() && member.since(flushNanos) > nanos;
  }

  /** Whether an entry would show if others are faster. */
  boolean needsProbe() {
    return !hasProbe() && highestMatch() > member.log.flushed();
  }

  /** The last entry of the log is the probe. */
  void probed() {
    probedThisStall = true;
    probeIndex = member.log.lastIndex();
    probeNanos = member.nowNanos;
    firstVoterNanos = NOT_ACKNOWLEDGED;
    quorumNanos = NOT_ACKNOWLEDGED;
  }

  /** A follower has acknowledged entries, and the commit index includes them. */
  void acknowledged() {
    if (probeIndex <= member.log.flushed()) {
      return;
    }
    if (highestMatch() >= probeIndex) {
      firstVoterNanos = Math.min(firstVoterNanos, member.since(probeNanos));
    }
    if (member.log.committed() >= probeIndex) {
      quorumNanos = Math.min(quorumNanos, member.since(probeNanos));
    }
  }

  /** Whether a quorum without the leader is faster, so that an election would be quick too. */
  boolean isQuorumFaster() {
    return isFaster(quorumNanos);
  }

  boolean isAnyVoterFaster() {
    return isFaster(firstVoterNanos);
  }

  private boolean isFaster(long nanos) {
    return hasProbe() && nanos <= member.since(flushNanos) / FASTER_FACTOR;
  }

  /** The write of a probe causes no further probe, or the disks of an idle cluster never rest. */
  private boolean hasProbe() {
    return probedThisStall || probeIndex == member.log.lastIndex();
  }

  private long highestMatch() {
    long highest = 0;
    for (Peer peer : replication.peers()) {
      if (member.membership().isVoter(peer.id)) {
        highest = Math.max(highest, peer.progress.match());
      }
    }
    return highest;
  }
}
