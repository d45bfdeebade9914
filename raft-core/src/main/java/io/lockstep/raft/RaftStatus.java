package io.lockstep.raft;

import org.jspecify.annotations.Nullable;

/**
 * A node's status. Counters start at 0 with each start of the node.
 *
 * @param leader null if unknown
 * @param firstIndex the first entry that is not compacted
 * @param leaderChanges how often the known leader changed
 * @param firstIndexOfTerm the index of the first entry of the leader's term; 0 if this node is not
 *     the leader
 * @param readRounds the read rounds that this node confirmed as leader
 * @param leaseReads the reads that this node, as leader, confirmed by its lease, including reads on
 *     its followers
 * @param confirmedAtNanos a reading of this node's monotonic clock. The applied state includes
 *     every write that any member acknowledged before that time. {@link #NEVER} if there is no such
 *     time yet
 * @param confirmedClusterTimeMillis an upper bound on the cluster time at {@code confirmedAtNanos}.
 *     If an entry is committed a duration {@code d} later, as measured by the leaders' clocks, its
 *     cluster time is at most this value plus {@code d}, rounded up. See docs/adr/0008-safe-for.md
 * @param membership the latest membership in this node's log, committed or not
 * @param repairing whether this node has lost durable entries. If so, it neither votes nor
 *     campaigns until a leader has replaced them
 */
public record RaftStatus(
    NodeId self,
    RoleName role,
    long term,
    @Nullable NodeId leader,
    long firstIndex,
    EntryId lastLog,
    long flushedIndex,
    long commitIndex,
    long appliedIndex,
    long clusterTimeMillis,
    long leaderChanges,
    long firstIndexOfTerm,
    long readRounds,
    long leaseReads,
    int proposalsInflight,
    long confirmedAtNanos,
    long confirmedClusterTimeMillis,
    Membership membership,
    boolean repairing,
    StateAgreement state) {

  public static final long NEVER = Long.MIN_VALUE;

  /** The role of a node. */
  public enum RoleName {
    FOLLOWER,
    PRE_CANDIDATE,
    CANDIDATE,
    LEADER
  }

  /** The status of a node that has not read its disk yet. */
  public static RaftStatus beforeStart(NodeId self, Membership membership) {
    return new RaftStatus(
        self,
        RoleName.FOLLOWER,
        /* term= */ 0,
        /* leader= */ null,
        /* firstIndex= */ 1,
        /* lastLog= */ EntryId.NONE,
        /* flushedIndex= */ 0,
        /* commitIndex= */ 0,
        /* appliedIndex= */ 0,
        /* clusterTimeMillis= */ 0,
        /* leaderChanges= */ 0,
        /* firstIndexOfTerm= */ 0,
        /* readRounds= */ 0,
        /* leaseReads= */ 0,
        /* proposalsInflight= */ 0,
        /* confirmedAtNanos= */ NEVER,
        /* confirmedClusterTimeMillis= */ 0,
        membership,
        /* repairing= */ false,
        StateAgreement.UNCOMPARED);
  }

  public boolean isLeader() {
    return role == RoleName.LEADER;
  }

  /**
   * Returns the commit index to report beside a state with this applied index. The apply loop can
   * publish a state before the Raft loop publishes the status that commits its entries.
   */
  public long commitIndexAtLeast(long stateIndex) {
    return Math.max(commitIndex, stateIndex);
  }
}
