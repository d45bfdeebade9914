package io.lockstep.raft.core;

import static io.lockstep.raft.core.PlantedParts.withElections;
import static io.lockstep.raft.core.PlantedParts.withLease;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.node.CoreFactory;

/** Faulty versions of the rules for lease reads. Each has one bug that the simulator must find. */
public final class PlantedLeases {
  private PlantedLeases() {}

  /** Starts the lease when the answers arrive, instead of when the round was sent. */
  public static CoreFactory leaseFromReceipt() {
    return withLease(term ->
        new LeaderLease(term) {
          @Override
          void renew(long sentNanos) {
            super.renew(term.member().nowNanos);
          }
        });
  }

  /** Keeps the lease after asking another node to campaign. */
  public static CoreFactory leaseSurvivesATransfer() {
    return withLease(term ->
        new LeaderLease(term) {
          @Override
          void end() {}
        });
  }

  /** Renews the lease on every answer, even from a voter that may not know of the lease yet. */
  public static CoreFactory everyAnswerRenewsTheLease() {
    return withLease(term ->
        new LeaderLease(term) {
          @Override
          boolean counts(Peer peer) {
            return true;
          }
        });
  }

  /** Votes immediately after a restart. */
  public static CoreFactory restartedVoterIsFree() {
    return withElections((member, seed) ->
        new LeaderElection(member, seed) {
          private boolean contacted;

          @Override
          void leaderContacted() {
            contacted = true;
            super.leaderContacted();
          }

          @Override
          boolean boundByLease() {
            return contacted && super.boundByLease();
          }

          @Override
          boolean startedWithin(long nanos) {
            return false;
          }
        });
  }

  /** Elects a new leader as soon as the leader's process seems to have ended. */
  public static CoreFactory trustsHints() {
    return withElections((member, seed) ->
        new LeaderElection(member, seed) {
          private boolean gone;

          @Override
          void leaderContacted() {
            gone = false;
            super.leaderContacted();
          }

          @Override
          boolean mayCampaignEarly() {
            return true;
          }

          @Override
          void campaignSoon(NodeId leader) {
            gone = true;
            super.campaignSoon(leader);
          }

          @Override
          boolean boundByLease() {
            return !gone && super.boundByLease();
          }
        });
  }

  /**
   * Waits only for its own minimum election timeout instead of the lease, and stops waiting when
   * the term changes.
   */
  public static CoreFactory voterUsesOwnLeaseLength() {
    return withElections((member, seed) ->
        new LeaderElection(member, seed) {
          @Override
          boolean boundByLease() {
            return false;
          }
        });
  }
}
