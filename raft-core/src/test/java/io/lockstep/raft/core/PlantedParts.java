package io.lockstep.raft.core;

import io.lockstep.raft.Entry;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.node.CoreFactory;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Creates cores in which one component of the protocol is replaced. */
final class PlantedParts {
  private PlantedParts() {}

  static CoreFactory with(ComponentFactory rules) {
    return start -> new RaftCore(start, rules);
  }

  static CoreFactory withElections(BiFunction<RaftContext, Long, LeaderElection> made) {
    return with(
        new ComponentFactory() {
          @Override
          LeaderElection elections(RaftContext member, long seed) {
            return made.apply(member, seed);
          }
        });
  }

  static CoreFactory withLease(Function<LeaderTerm, LeaderLease> made) {
    return with(
        new ComponentFactory() {
          @Override
          LeaderLease lease(LeaderTerm term) {
            return made.apply(term);
          }
        });
  }

  static CoreFactory withReplication(Function<RaftContext, Replication> made) {
    return with(
        new ComponentFactory() {
          @Override
          Replication replication(RaftContext member) {
            return made.apply(member);
          }
        });
  }

  interface MakesMemberships {
    MembershipHistory make(long baseIndex, Membership base, List<Entry> entries);
  }

  static CoreFactory withMemberships(MakesMemberships made) {
    return with(
        new ComponentFactory() {
          @Override
          MembershipHistory memberships(long baseIndex, Membership base, RecoveredLog recovered) {
            return made.make(baseIndex, base, recovered.memberships());
          }
        });
  }

  static CoreFactory withReconfiguration(BiFunction<LeaderTerm, Proposals, Reconfiguration> made) {
    return with(
        new ComponentFactory() {
          @Override
          Reconfiguration reconfiguration(LeaderTerm term, Proposals proposals) {
            return made.apply(term, proposals);
          }
        });
  }

  static CoreFactory withFollower(BiFunction<RaftContext, NodeId, Follower> made) {
    return with(
        new ComponentFactory() {
          @Override
          Follower follower(RaftContext member, NodeId leader) {
            return made.apply(member, leader);
          }
        });
  }

  static CoreFactory withReads(BiFunction<LeaderTerm, LeaderLease, LeaderReads> made) {
    return with(
        new ComponentFactory() {
          @Override
          LeaderReads reads(LeaderTerm term, LeaderLease lease) {
            return made.apply(term, lease);
          }
        });
  }
}
