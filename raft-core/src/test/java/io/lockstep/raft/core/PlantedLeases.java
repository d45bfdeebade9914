package io.lockstep.raft.core;

import static io.lockstep.raft.core.PlantedParts.withElections;
import static io.lockstep.raft.core.PlantedParts.withLease;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.node.CoreFactory;

/** What lease reads rest on, with one mistake each, for the simulator to find. */
public final class PlantedLeases {
  private PlantedLeases() {}

  /** Counts a lease from when the answers came. */
  public static CoreFactory leaseFromReceipt() {
    return withLease(
        term ->
            new LeaderLease(term) {
              @Override
              void renew(long sentNanos) {
                super.renew(term.member().nowNanos);
              }
            });
  }

  /** Keeps the lease after a request that another node should campaign. */
  public static CoreFactory leaseSurvivesATransfer() {
    return withLease(
        term ->
            new LeaderLease(term) {
              @Override
              void end() {}
            });
  }

  /** Renews the lease by every answer, even from a voter that may not know of the lease yet. */
  public static CoreFactory everyAnswerRenewsTheLease() {
    return withLease(
        term ->
            new LeaderLease(term) {
              @Override
              boolean counts(Peer peer) {
                return true;
              }
            });
  }

  /** Votes right after its start. */
  public static CoreFactory restartedVoterIsFree() {
    return withElections(
        (member, seed) ->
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

  /** Elects another as soon as the leader's process seems to have ended. */
  public static CoreFactory trustsHints() {
    return withElections(
        (member, seed) ->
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

  /** Is bound for its own shortest timeout, whatever the lease is, and forgets with the term. */
  public static CoreFactory voterUsesOwnLeaseLength() {
    return withElections(
        (member, seed) ->
            new LeaderElection(member, seed) {
              @Override
              boolean boundByLease() {
                return false;
              }
            });
  }
}
