package io.lockstep.raft.sim;

import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.node.RaftNode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Causes the faults of a run's plan, at times and on nodes that the seed chooses. */
final class Nemesis<R> {
  private static final long MILLI = 1_000_000;

  private final SimCluster<R> cluster;
  private final Simulation simulation;
  private final RunSettings settings;
  private final Chance chance;
  private final List<Fault> events = new ArrayList<>();
  private boolean over;
  private final int newLeaderPermille;
  private long lastTermLed;
  private @Nullable SimNode<R> newLeader;
  private int messagesLeft;
  private final FaultTally done = new FaultTally();
  private int strikes;

  Nemesis(SimCluster<R> cluster) {
    this.cluster = cluster;
    this.simulation = cluster.simulation();
    this.settings = cluster.settings();
    this.chance = Chance.of(settings.seed(), "nemesis");
    this.newLeaderPermille = (int) chance.between(200, 950);
    for (Fault fault : settings.plan().faults()) {
      if (isEvent(fault)) {
        events.add(fault);
      }
    }
  }

  /** Whether the fault happens at a moment, and not during the whole run. */
  private static boolean isEvent(Fault fault) {
    return switch (fault) {
      case LOSS, DUPLICATION, REORDERING, LATE_DELIVERY, DRIFT -> false;
      case FRESH_LEADER, ROT, MEMBERSHIP, LOST_DISK, LEASE_READS -> false;
      case OVERLOAD, THIN_LINKS, SLOW_DISK_OF_ALL -> true;
      case PARTITION, ONE_WAY_CUT, FLAPPING, FALSE_GONE, LAGGARD, TRANSFER -> true;
      case KILL, POWER_CUT, POWER_CUT_OF_ALL, PAUSE, STALL -> true;
      case SLOW_DISK, FAILING_FORCE, FULL_DISK -> true;
    };
  }

  /** The faults so far. */
  FaultTally done() {
    return done;
  }

  void start() {
    if (!events.isEmpty()) {
      next();
    }
  }

  /** Receives each new status of a node. */
  void observed(SimNode<R> node, RaftStatus status) {
    boolean elected = status.isLeader() && status.term() > lastTermLed;
    if (!elected) {
      return;
    }
    lastTermLed = status.term();
    if (!over && settings.plan().has(Fault.FRESH_LEADER) && chance.permille(newLeaderPermille)) {
      newLeader = node;
      messagesLeft = chance.below(8);
    }
  }

  /** Counts the messages of a new leader, so that its fault occurs after it has sent a few. */
  void sent(int from) {
    SimNode<R> leader = newLeader;
    if (leader != null && leader.index() == from && messagesLeft-- <= 0) {
      newLeader = null;
      simulation.after(0, () -> strikeNewLeader(leader));
    }
  }

  private void strikeNewLeader(SimNode<R> leader) {
    if (over) {
      return;
    }
    noteStrike(Fault.FRESH_LEADER, leader);
    switch (chance.below(4)) {
      case 0 -> leader.crash(chance.oneIn(2));
      case 1 -> leader.pauseUntil(simulation.now() + duration());
      default -> isolate(leader.index());
    }
  }

  private void noteStrike(Fault fault, SimNode<R> victim) {
    done.count(fault);
    simulation.trace().note(simulation.now(), victim.index(), "FAULT " + fault, ++strikes, 0);
  }

  private void isolate(int victim) {
    List<int[]> cuts = new ArrayList<>();
    int spared = chance.oneIn(2) ? -1 : chance.below(settings.machines());
    for (int peer = 0; peer < settings.machines(); peer++) {
      if (peer != victim && peer != spared) {
        cuts.add(new int[] {peer, victim});
        cuts.add(new int[] {victim, peer});
      }
    }
    cutForAWhile(cuts);
  }

  /** Stops causing faults. */
  void stop() {
    over = true;
  }

  private void next() {
    simulation.after(chance.delay(settings.faultGapNanos()), this::strike);
  }

  private void strike() {
    if (over) {
      return;
    }
    Fault fault = events.get(chance.below(events.size()));
    SimNode<R> victim = victim();
    noteStrike(fault, victim);
    strike(fault, victim);
    next();
  }

  /** Chooses the leader in half of the cases, because its faults have the most effects. */
  private SimNode<R> victim() {
    SimNode<R> leader = cluster.leader();
    return leader != null && chance.oneIn(2)
        ? leader
        : cluster.node(chance.below(settings.machines()));
  }

  private void strike(Fault fault, SimNode<R> victim) {
    switch (fault) {
      case PARTITION -> partition();
      case ONE_WAY_CUT -> oneWayCut(victim.index());
      case FLAPPING -> flap(victim.index());
      case FALSE_GONE -> reportFalselyGone(victim.index());
      case LAGGARD -> fallBehind(victim.index());
      case KILL -> crash(victim, false);
      case POWER_CUT -> crash(victim, true);
      case POWER_CUT_OF_ALL -> cluster.nodes().forEach(node -> node.crash(true));
      case PAUSE -> victim.pauseUntil(simulation.now() + duration());
      case STALL -> stall(victim);
      case SLOW_DISK ->
          victim.disk().slow(chance.between(1, 400) * MILLI, simulation.now() + duration() * 2);
      case FAILING_FORCE -> victim.disk().failForces();
      case FULL_DISK -> fullDisk(victim.disk());
      case THIN_LINKS -> thinLinks();
      case SLOW_DISK_OF_ALL -> slowDisks();
      case TRANSFER -> transfer();
      case OVERLOAD -> cluster.flood(victim);
      case LOSS, DUPLICATION, REORDERING, LATE_DELIVERY, DRIFT -> {}
      case FRESH_LEADER, ROT, MEMBERSHIP, LOST_DISK, LEASE_READS -> {}
    }
  }

  /** From one millisecond to several election timeouts. */
  private long duration() {
    long timeout = settings.raftOptions().electionTimeoutMillisMax();
    return chance.between(1, chance.oneIn(2) ? timeout : timeout * 6) * MILLI;
  }

  private void partition() {
    int n = settings.machines();
    boolean[] side = new boolean[n];
    for (int i = 0; i < n; i++) {
      side[i] = chance.oneIn(2);
    }
    List<int[]> cuts = new ArrayList<>();
    for (int from = 0; from < n; from++) {
      for (int to = 0; to < n; to++) {
        if (from != to && side[from] != side[to]) {
          cuts.add(new int[] {from, to});
        }
      }
    }
    cutForAWhile(cuts);
  }

  private void oneWayCut(int victim) {
    List<int[]> cuts = new ArrayList<>();
    boolean deaf = chance.oneIn(2);
    boolean fully = chance.oneIn(2);
    for (int peer = 0; peer < settings.machines(); peer++) {
      if (peer != victim && (fully || chance.oneIn(2))) {
        cuts.add(deaf ? new int[] {peer, victim} : new int[] {victim, peer});
      }
    }
    cutForAWhile(cuts);
  }

  private void cutForAWhile(List<int[]> cuts) {
    cutFor(cuts, duration());
  }

  private void cutFor(List<int[]> cuts, long nanos) {
    cuts.forEach(cut -> cluster.network().cut(cut[0], cut[1]));
    simulation.after(nanos, () -> cuts.forEach(cut -> cluster.network().mend(cut[0], cut[1])));
  }

  /** Disconnects a node for so long that the leader may compact entries that the node needs. */
  private void fallBehind(int victim) {
    List<int[]> cuts = new ArrayList<>();
    for (int peer = 0; peer < settings.nodes(); peer++) {
      if (peer != victim) {
        cuts.add(new int[] {peer, victim});
        cuts.add(new int[] {victim, peer});
      }
    }
    long timeout = settings.raftOptions().electionTimeoutMillisMax();
    cutFor(cuts, chance.between(timeout, 3 * timeout + 2_000) * MILLI);
  }

  private void flap(int victim) {
    int peer = chance.below(settings.machines());
    if (peer != victim) {
      cluster.network().breakLink(victim, peer);
    }
  }

  /** Informs some or all peers of a running node that its process has ended. */
  private void reportFalselyGone(int victim) {
    for (int peer = 0; peer < settings.machines(); peer++) {
      if (peer != victim && !chance.oneIn(3)) {
        cluster.network().reportGone(peer, victim, chance.below(50_000_000));
      }
    }
  }

  /** Crashes a node at once, or during one of its next disk operations. */
  private void crash(SimNode<R> victim, boolean powerLost) {
    if (chance.oneIn(2)) {
      victim.disk().crashAfter(chance.below(12), () -> victim.crash(powerLost));
    } else {
      victim.crash(powerLost);
    }
  }

  private void stall(SimNode<R> victim) {
    SimNode.Loops loops = victim.loops();
    if (loops == null) {
      return;
    }
    VirtualLoop loop =
        switch (chance.below(4)) {
          case 0 -> loops.raft();
          case 1 -> loops.log();
          case 2 -> loops.apply();
          default -> loops.service();
        };
    loop.stallUntil(simulation.now() + duration());
  }

  private void thinLinks() {
    cluster.network().bandwidth(1_000L << chance.below(8));
    simulation.after(duration() * 2, () -> cluster.network().bandwidth(SimBandwidth.UNLIMITED));
  }

  private void slowDisks() {
    long latency = chance.between(1, 2 * settings.raftOptions().electionTimeoutMillisMax()) * MILLI;
    long nanos = duration() * 2;
    for (SimNode<R> node : cluster.nodes()) {
      SimDisk disk = node.disk();
      disk.latency(chance.between(latency / 2, latency));
      simulation.after(nanos, () -> disk.latency(0));
    }
  }

  private void fullDisk(SimDisk disk) {
    disk.full(true);
    simulation.after(duration() * 2, () -> disk.full(false));
  }

  private void transfer() {
    SimNode<R> leader = cluster.leader();
    RaftNode<R> raft = leader == null ? null : leader.raft();
    if (raft != null) {
      boolean named = chance.oneIn(2);
      raft.transferLeadership(named ? cluster.node(chance.below(settings.machines())).id() : null);
    }
  }
}
