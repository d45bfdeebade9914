package io.lockstep.raft.sim;

import io.lockstep.raft.ChangeOutcome;
import io.lockstep.raft.MemberInfo;
import io.lockstep.raft.Membership;
import io.lockstep.raft.MembershipChange;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.node.RaftNode;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Requests membership changes that add, promote, replace and remove members. Some requests go to a
 * leader that is about to crash. Machines that were never members start with an empty disk. Removed
 * members keep running, and may join again with their data.
 */
final class MembershipNemesis<R> {
  private static final long GAP_NANOS = 250_000_000;

  private final SimCluster<R> cluster;
  private final Simulation simulation;
  private final Chance chance;
  private final Chance disks;
  private final boolean on;
  private boolean over;
  private int requested;
  private int done;
  private int disksLost;

  MembershipNemesis(SimCluster<R> cluster) {
    this.cluster = cluster;
    this.simulation = cluster.simulation();
    this.chance = Chance.of(cluster.settings().seed(), "members");
    this.disks = Chance.of(cluster.settings().seed(), "disks lost");
    this.on = cluster.settings().plan().has(Fault.MEMBERSHIP);
  }

  /** The number of completed changes. */
  int done() {
    return done;
  }

  /** The number of machines that got an empty disk. */
  int disksLost() {
    return disksLost;
  }

  void start() {
    if (on) {
      next();
    }
    if (cluster.settings().losesDisks()) {
      simulation.after(GAP_NANOS, this::removeLost);
    }
  }

  void stop() {
    over = true;
  }

  /**
   * Removes members whose data directory is lost, as an operator would. A change in progress can
   * add such a member even after the faults have ended.
   */
  private void removeLost() {
    Membership committed = cluster.invariants().membership();
    SimNode<R> leader = cluster.leader();
    RaftNode<R> raft = leader == null ? null : leader.raft();
    for (SimNode<R> node : cluster.members()) {
      boolean lost = committed.contact(node.id()) != null;
      if (lost && !committed.lists(node.id(), node.storage()) && raft != null) {
        MembershipChange removal = new MembershipChange.Remove(node.id());
        Objects.requireNonNull(leader.service()).changeMembership(raft, removal, outcome -> {});
      }
    }
    simulation.after(GAP_NANOS, this::removeLost);
  }

  private void next() {
    long gap = cluster.settings().losesDisks() ? GAP_NANOS / 3 : GAP_NANOS;
    simulation.after(chance.delay(gap), this::strike);
  }

  private void strike() {
    if (over) {
      return;
    }
    SimNode<R> leader = cluster.leader();
    SimNode<R> at =
        leader == null || chance.oneIn(12)
            ? cluster.node(chance.below(cluster.nodes().size()))
            : leader;
    RaftNode<R> raft = at.raft();
    SimService<R> service = at.service();
    if (raft != null && service != null) {
      request(at, raft, service);
    }
    next();
  }

  private void request(SimNode<R> at, RaftNode<R> raft, SimService<R> service) {
    Membership now = raft.status().membership();
    MembershipChange change = choose(now);
    int number = ++requested;
    simulation.trace().note(simulation.now(), at.index(), "CHANGE " + change, number, 0);
    boolean[] answered = new boolean[1];
    service.changeMembership(
        raft,
        change,
        outcome -> {
          if (answered[0]) {
            cluster.fail("a membership change is answered once", change.toString());
          }
          answered[0] = true;
          if (cluster.node(at.index()).raft() == raft) {
            answered(at, number, outcome);
          }
        });
    if (chance.oneIn(4)) {
      long nanos = chance.below(30_000_000);
      boolean power = chance.oneIn(2);
      simulation.after(nanos, () -> at.crash(power));
    }
  }

  private void answered(SimNode<R> at, int number, ChangeOutcome outcome) {
    simulation
        .trace()
        .note(simulation.now(), at.index(), outcome.getClass().getSimpleName(), number, 0);
    if (outcome instanceof ChangeOutcome.Done(long index, Membership membership)) {
      done++;
      if (membership.joint()) {
        cluster.fail("a change that is done is not under way", "at " + index);
      }
    }
  }

  /** Adds a removed member again under its name, or removes the first founder. */
  private @Nullable MembershipChange replaceDisk(Membership now) {
    for (SimNode<R> machine : cluster.nodes()) {
      if (!now.isMember(machine.id()) && machine.lives() > 0) {
        loseDisk(machine, now);
        machine.start();
        return add(now, machine.id());
      }
    }
    NodeId founder = cluster.node(0).id();
    return now.isVoter(founder) && now.voters().size() > 1
        ? new MembershipChange.Remove(founder)
        : null;
  }

  private MembershipChange choose(Membership now) {
    if (cluster.settings().losesDisks() && disks.oneIn(2)) {
      MembershipChange change = replaceDisk(now);
      if (change != null) {
        return change;
      }
    }
    int kind = chance.below(16);
    if (kind < 7) {
      SimNode<R> machine = cluster.node(chance.below(cluster.nodes().size()));
      if (!now.isMember(machine.id())) {
        loseDisk(machine, now);
        machine.start();
        return add(now, machine.id());
      }
    }
    if (kind < 9 && !now.learners().isEmpty()) {
      return new MembershipChange.Promote(
          now.learners().get(chance.below(now.learners().size())).id());
    }
    List<NodeId> members = now.members();
    return new MembershipChange.Remove(members.get(chance.below(members.size())));
  }

  private void loseDisk(SimNode<R> machine, Membership now) {
    if (cluster.settings().losesDisks()
        && machine.lives() > 0
        && now.equals(cluster.invariants().membership())
        && disks.oneIn(2)) {
      disksLost++;
      simulation.trace().note(simulation.now(), machine.index(), "FAULT LOST_DISK", disksLost, 0);
      machine.loseDisk();
    }
  }

  private MembershipChange add(Membership now, NodeId id) {
    String storage = cluster.node(cluster.network().indexOf(id)).storage();
    MemberInfo contact = new MemberInfo(id, storage, id.text(), "");
    boolean observer = chance.oneIn(4);
    NodeId replaces =
        !observer && chance.oneIn(3) ? now.voters().get(chance.below(now.voters().size())) : null;
    return new MembershipChange.AddLearner(contact, observer, replaces);
  }
}
