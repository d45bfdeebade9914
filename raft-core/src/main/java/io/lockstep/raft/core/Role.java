package io.lockstep.raft.core;

import io.lockstep.raft.ChangeOutcome;
import io.lockstep.raft.Entry;
import io.lockstep.raft.Input;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.RaftStatus.RoleName;
import io.lockstep.raft.StateDigest;
import io.lockstep.raft.TransferCause;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The role of a node (thesis 3.3, 9.6), with the state that the node has only in this role. The
 * methods of this class refuse requests and ignore events, as is right for a node that knows no
 * leader. Subclasses override them.
 */
abstract sealed class Role
    permits Follower, Leader, Role.LeaderlessFollower, Role.PreCandidate, Role.Candidate {
  final RaftContext member;

  Role(RaftContext member) {
    this.member = member;
  }

  /** Waits for a leader of its term, or for its election timeout. */
  static final class LeaderlessFollower extends Role {
    LeaderlessFollower(RaftContext member) {
      super(member);
    }

    @Override
    RoleName name() {
      return RoleName.FOLLOWER;
    }
  }

  /** Asks whether it could win an election before it raises the term (thesis 9.6). */
  static final class PreCandidate extends Role {
    final Votes votes;

    private final @Nullable Votes votesOfTerm;

    PreCandidate(RaftContext member, @Nullable Votes votesOfTerm) {
      super(member);
      this.votes = member.components.preVotes(member.membership());
      this.votesOfTerm = votesOfTerm;
    }

    @Override
    @Nullable Votes votesOfTerm() {
      return votesOfTerm;
    }

    @Override
    RoleName name() {
      return RoleName.PRE_CANDIDATE;
    }
  }

  /** Asks for votes in its term (thesis 3.4). */
  static final class Candidate extends Role {
    final Votes votes;

    Candidate(RaftContext member) {
      super(member);
      this.votes = member.components.votes(member.membership());
    }

    @Override
    Votes votesOfTerm() {
      return votes;
    }

    @Override
    RoleName name() {
      return RoleName.CANDIDATE;
    }
  }

  abstract RoleName name();

  /**
   * The votes for this node in the current term; null if it cannot win that term. A candidate that
   * has timed out keeps them while it asks for pre-votes, which change no state. So it still wins
   * if a voter's disk takes longer than the election timeout.
   */
  @Nullable Votes votesOfTerm() {
    return null;
  }

  /** The leader of this term; null if this node does not know one. */
  @Nullable NodeId knownLeader() {
    return null;
  }

  /** Whether a leader is in contact with this node, or with a quorum if this node leads. */
  boolean hasActiveLeader() {
    return false;
  }

  void propose(List<Input.Proposal> proposals) {
    member.refuse(proposals, new Outcome.NotLeader(knownLeader()));
  }

  void read(long ticket) {
    member.complete(ticket, new Outcome.NotLeader(null));
  }

  void change(Input.ChangeMembership wanted) {
    member.answer(wanted.ticket(), new ChangeOutcome.NotLeader(knownLeader()));
  }

  void transfer(@Nullable NodeId to, TransferCause cause) {}

  void logFlushed() {}

  void logRead(long from, List<Entry> entries) {}

  void stateHashed(StateDigest own) {}

  void snapshotSent(NodeId to, long index, boolean delivered) {}

  /** This node's state is now that of a snapshot up to {@code index}. */
  void snapshotRestored(long index) {}

  /**
   * Called when the node is about to leave this role. Completes the requests that only this role
   * could serve.
   */
  void close() {}

  /**
   * The highest index that all peers have; {@link Long#MAX_VALUE} if this node is not the leader.
   */
  long replicatedTo() {
    return Long.MAX_VALUE;
  }

  /** See {@link Replication#wantedFrom}. */
  long wantedFrom() {
    return Long.MAX_VALUE;
  }

  long clusterTimeMillis() {
    return member.log.lastStampMillis();
  }

  /** The index of the entry that opened this leader's term; 0 for other roles. */
  long firstIndexOfTerm() {
    return 0;
  }

  int proposalsInflight() {
    return 0;
  }

  /**
   * The number of other members whose state differs from that of the majority; 0 if this node is
   * not the leader.
   */
  int membersDiverged() {
    return 0;
  }
}
