package io.lockstep.raft.core;

import io.lockstep.raft.HardState;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftOptions;
import java.util.List;

/** Creates the parts of a {@link RaftCore}. Tests override a method to plant a bug. */
class ComponentFactory {
  RaftLog log(RecoveredLog recovered, RaftOptions options) {
    return new RaftLog(recovered, options.tailBytesMax());
  }

  Outbox outbox(HardState durable) {
    return new Outbox(durable);
  }

  LeaderElection elections(RaftContext member, long seed) {
    return new LeaderElection(member, seed);
  }

  MembershipHistory memberships(long baseIndex, Membership base, RecoveredLog recovered) {
    return new MembershipHistory(baseIndex, base, recovered.memberships());
  }

  VoterQuorum quorum(RaftContext member, List<Peer> peers) {
    Membership membership = member.membership();
    return new VoterQuorum(member.self, membership.voters(), membership.outgoing(), peers);
  }

  Reconfiguration reconfiguration(LeaderTerm term, Proposals proposals) {
    return new Reconfiguration(term, proposals);
  }

  Votes votes(Membership membership) {
    return new Votes(membership);
  }

  Votes preVotes(Membership membership) {
    return votes(membership);
  }

  Follower follower(RaftContext member, NodeId leader) {
    return new Follower(member, leader);
  }

  Replication replication(RaftContext member) {
    return new Replication(member);
  }

  StateComparison comparison(RaftContext member, Replication replication) {
    return new StateComparison(member, replication);
  }

  LeaderReads reads(LeaderTerm term, LeaderLease lease) {
    return new LeaderReads(term, lease);
  }

  LeaderLease lease(LeaderTerm term) {
    return new LeaderLease(term);
  }

  Snapshots snapshots(RaftContext member) {
    return new Snapshots(member);
  }

  /** Proposals that were still uncommitted when this node stopped leading. */
  ProposalsAfterStepDown undecided(RaftContext member) {
    return new ProposalsAfterStepDown(member);
  }

  /** Reads that a leader has confirmed, and that wait until their read index is applied. */
  ConfirmedReads readers(RaftLog log, Outbox outbox) {
    return new ConfirmedReads(log, outbox);
  }

  ClusterClock clock(RaftContext member) {
    return new ClusterClock(member.heartbeatNanos);
  }
}
