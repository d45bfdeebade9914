package io.lockstep.raft.sim;

import io.lockstep.raft.ChangeOutcome;
import io.lockstep.raft.MembershipChange;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.node.RaftNode;
import java.util.List;

/**
 * Switches lease reads on and off, and causes faults that endanger leases. While the leader has a
 * lease or is about to get one, it is disconnected and reported as ended, or paused. Voters that
 * have just answered the leader crash and restart at once. Leadership is transferred just before
 * the leader is disconnected.
 */
final class LeaseNemesis<R> {
  private static final long MILLI = 1_000_000;

  private final SimCluster<R> cluster;
  private final Simulation simulation;
  private final Chance chance;
  private final boolean on;
  private boolean over;
  private int done;

  LeaseNemesis(SimCluster<R> cluster) {
    this.cluster = cluster;
    this.simulation = cluster.simulation();
    this.chance = Chance.of(cluster.settings().seed(), "lease nemesis");
    this.on = cluster.settings().plan().has(Fault.LEASE_READS);
  }

  /** The number of faults so far. */
  int done() {
    return done;
  }

  void start() {
    if (on) {
      simulation.after(chance.between(50, 600) * MILLI, this::strike);
    }
  }

  void stop() {
    over = true;
  }

  private void strike() {
    if (over) {
      return;
    }
    SimNode<R> leader = cluster.leader();
    RaftNode<R> raft = leader == null ? null : leader.raft();
    if (leader != null && raft != null) {
      strike(leader, raft);
    }
    simulation.after(chance.delay(2 * timeoutMillis() * MILLI), this::strike);
  }

  private void strike(SimNode<R> leader, RaftNode<R> raft) {
    boolean leased = raft.status().membership().leaseReads();
    int kind = leased ? chance.below(16) : 0;
    simulation.trace().note(simulation.now(), leader.index(), "LEASE", kind, leased ? 1 : 0);
    done++;
    switch (kind) {
      case 0 -> {
        configure(leader, raft, !leased);
        if (chance.oneIn(2)) {
          simulation.after(chance.below(4 * MILLI), () -> blockSending(leader));
        }
      }
      case 1, 2, 3, 4 -> disconnect(leader);
      case 5, 6 -> {
        leader.pauseUntil(simulation.now() + duration());
        simulation.after(chance.below(40 * MILLI), () -> disconnect(leader));
      }
      case 7 -> transferAndDisconnect(leader, raft);
      case 8, 9 -> raft.transferLeadership(randomNode());
      default -> crashVotersDuringElection(leader);
    }
  }

  private void configure(SimNode<R> at, RaftNode<R> raft, boolean leaseReads) {
    boolean[] answered = new boolean[1];
    raft.changeMembership(
        new MembershipChange.LeaseReads(leaseReads),
        List.of(),
        outcome -> {
          if (answered[0]) {
            cluster.fail("a change of the setting is answered once", "" + leaseReads);
          }
          answered[0] = true;
          if (cluster.node(at.index()).raft() == raft) {
            check(outcome, leaseReads);
          }
        });
  }

  private void check(ChangeOutcome outcome, boolean leaseReads) {
    if (outcome instanceof ChangeOutcome.Done done
        && done.membership().leaseReads() != leaseReads) {
      cluster.fail("a setting that is done is in force", "" + done);
    }
  }

  /**
   * Disconnects the leader from all peers or all but one, but not from its clients. Some peers are
   * informed that its process has ended.
   */
  private void disconnect(SimNode<R> leader) {
    if (over) {
      return;
    }
    int peers = cluster.nodes().size();
    int spared = chance.oneIn(3) ? chance.below(peers) : -1;
    long end = duration();
    for (int peer = 0; peer < peers; peer++) {
      if (peer != leader.index() && peer != spared) {
        cutBothWays(leader.index(), peer, end);
        if (chance.oneIn(2)) {
          cluster.network().reportGone(peer, leader.index(), chance.below(20 * MILLI));
        }
      }
    }
  }

  /** Lets the leader receive but not send for a moment, and then disconnects it. */
  private void blockSending(SimNode<R> leader) {
    if (over) {
      return;
    }
    SimNetwork network = cluster.network();
    for (int peer = 0; peer < cluster.nodes().size(); peer++) {
      if (peer != leader.index()) {
        int receiver = peer;
        network.cut(leader.index(), receiver);
        simulation.after(duration(), () -> network.mend(leader.index(), receiver));
        network.reportGone(receiver, leader.index(), chance.below(20 * MILLI));
      }
    }
    simulation.after(chance.below(40 * MILLI), () -> disconnect(leader));
  }

  /**
   * Returns a random node as a transfer target. Without such transfers, nodes with fast clocks
   * would nearly always lead.
   */
  private NodeId randomNode() {
    return cluster.node(chance.below(cluster.nodes().size())).id();
  }

  private void transferAndDisconnect(SimNode<R> leader, RaftNode<R> raft) {
    raft.transferLeadership(null);
    simulation.after(chance.below(8 * MILLI), () -> disconnect(leader));
  }

  /**
   * Disconnects less than half of the voters from the leader. While they try to elect another one,
   * the other voters are disconnected too, crash, and restart within milliseconds.
   */
  private void crashVotersDuringElection(SimNode<R> leader) {
    int peers = cluster.nodes().size();
    int first = chance.below(peers);
    int disconnectedLeft = (peers - 1) / 2;
    long electionNanos = chance.between(timeoutMillis(), 2 * timeoutMillis()) * MILLI;
    for (int i = 0; i < peers; i++) {
      int peer = (first + i) % peers;
      if (peer == leader.index()) {
        continue;
      }
      if (disconnectedLeft-- > 0) {
        cutBothWays(leader.index(), peer, electionNanos + duration());
      } else {
        simulation.after(electionNanos, () -> crashVoter(leader.index(), cluster.node(peer)));
      }
    }
  }

  private void crashVoter(int leader, SimNode<R> victim) {
    if (!over && victim.alive()) {
      cutBothWays(leader, victim.index(), duration());
      victim.crash(false);
      simulation.after(chance.below(5 * MILLI), victim::start);
    }
  }

  private void cutBothWays(int one, int other, long nanos) {
    SimNetwork network = cluster.network();
    network.cut(one, other);
    network.cut(other, one);
    simulation.after(
        nanos,
        () -> {
          network.mend(one, other);
          network.mend(other, one);
        });
  }

  private long timeoutMillis() {
    return cluster.settings().raftOptions().electionTimeoutMillisMin();
  }

  private long duration() {
    return chance.between(timeoutMillis() / 2, 3 * timeoutMillis()) * MILLI;
  }
}
