package io.lockstep.zookeeper.sim;

import static io.lockstep.sim.ScriptedSystem.MILLI;
import static io.lockstep.sim.ScriptedSystem.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.SnapshotOptions;
import io.lockstep.raft.node.RaftNode;
import io.lockstep.raft.sim.ScriptedCluster;
import io.lockstep.raft.sim.SimNode;
import io.lockstep.raft.spi.LogStore.Room;
import io.lockstep.sim.HealthyHolder;
import io.lockstep.sim.ScriptedSystem;
import io.lockstep.sim.SteadyWriters;
import io.lockstep.sim.SteadyWriters.Outcome;
import io.lockstep.sim.SteadyWriters.Put;
import io.lockstep.zookeeper.session.SessionTimeouts;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.StringJoiner;

/** A cluster with healthy clients at all nodes. A test disturbs it, and then checks the clients. */
final class HoldersRun implements AutoCloseable {
  static final List<Integer> ALL = List.of(0, 1, 2);

  private static final int HOLDERS_OF_NODE = 3;
  private static final int SESSIONS_OF_NODE = 7;
  private static final long ARRIVALS_NANOS = 5 * SECOND;

  /** Longer than any client needs to notice a renewal that has failed. */
  private static final long AFTERMATH_NANOS = 12 * SECOND;

  final ScriptedCluster<AppliedResult> script;
  final SteadyWriters writers;

  private final String name;
  private final ScriptedSystem system;
  private final List<HealthyHolder> holders = new ArrayList<>();
  private final List<HealthySession> sessions = new ArrayList<>();
  private final List<Symptoms> symptoms = ALL.stream().map(_ -> new Symptoms()).toList();
  private final long firstTerm;
  private final int firstLeader;
  private long term;
  private long bandwidth = Long.MAX_VALUE;
  private long begin;
  private long end;
  private List<Put> puts = List.of();

  /** What a node has shown at any time of the run. */
  static final class Symptoms {
    boolean wasBehind;
    boolean wasShortOfMemory;
    boolean lackedRoom;
    long longestForce;
    int mostSegments;

    private void note(RaftNode<AppliedResult> raft) {
      wasBehind |= raft.isBehind();
      wasShortOfMemory |= raft.isShortOfMemory();
      lackedRoom |= raft.room() != Room.AMPLE;
      longestForce = Math.max(longestForce, raft.forceNanos());
      mostSegments = Math.max(mostSegments, raft.stats().logSegments());
    }
  }

  HoldersRun(String scenario, long seed) {
    this(scenario, seed, SnapshotOptions.DEFAULT.entriesMax());
  }

  /** Only the number of entries causes a snapshot, because a large one makes a run slow. */
  HoldersRun(String scenario, long seed, long snapshotEntries) {
    this(scenario, seed, snapshotEntries, 1_000);
  }

  HoldersRun(String scenario, long seed, long snapshotEntries, int segmentsMax) {
    SnapshotOptions usual = SnapshotOptions.DEFAULT;
    SnapshotOptions snapshots =
        new SnapshotOptions(
            snapshotEntries,
            1 << 30,
            segmentsMax,
            Math.min(usual.tailEntries(), snapshotEntries / 10),
            usual.catchUpBytesMax(),
            usual.retryMillis());
    name = scenario + ", seed " + seed;
    system = new ScriptedSystem(seed, snapshots);
    script = system.script;
    writers = new SteadyWriters(system);
    system.cluster.observe(this::observe);
    script.runFor(5 * SECOND);
    system.cluster.nodes().forEach(this::addClients);
    script.runFor(ARRIVALS_NANOS + SECOND);
    firstTerm = term;
    firstLeader = Objects.requireNonNull(system.cluster.leader()).index();
    assertAllHold();
  }

  private void observe(SimNode<AppliedResult> node, RaftStatus status) {
    term = Math.max(term, status.term());
    RaftNode<AppliedResult> raft = node.raft();
    if (raft != null) {
      symptoms(node).note(raft);
    }
  }

  Symptoms symptoms(SimNode<AppliedResult> node) {
    return symptoms.get(node.index());
  }

  private void addClients(SimNode<AppliedResult> node) {
    for (int i = 0; i < HOLDERS_OF_NODE; i++) {
      HealthyHolder holder = new HealthyHolder(system, node.index());
      String lock = "lock-" + holders.size();
      holders.add(holder);
      within(ARRIVALS_NANOS, () -> holder.acquire(lock));
    }
    SimPort port =
        new SimPort(system.cluster, node, SessionTimeouts.DEFAULT, ZooKeeperBug.rules(null));
    for (int i = 0; i < SESSIONS_OF_NODE; i++) {
      HealthySession session = new HealthySession(system.simulation, port);
      sessions.add(session);
      int clientPort = sessions.size();
      within(ARRIVALS_NANOS, () -> session.connect(clientPort));
    }
  }

  private void within(long nanos, Runnable task) {
    system.simulation.after(system.chance.below(nanos), task);
  }

  SimNode<AppliedResult> node(int index) {
    return system.cluster.node(index);
  }

  /** The node that leads now, or else the first leader. */
  SimNode<AppliedResult> leader() {
    return Objects.requireNonNullElse(system.cluster.leader(), node(firstLeader));
  }

  List<Integer> allBut(SimNode<AppliedResult> node) {
    return ALL.stream().filter(index -> index != node.index()).toList();
  }

  void bandwidth(long bytesPerSecond) {
    bandwidth = bytesPerSecond;
    script.bandwidth(bytesPerSecond);
  }

  /** Makes all disks slow, at slightly different moments. */
  void slowDisks(long fsyncNanos) {
    for (SimNode<AppliedResult> node : system.cluster.nodes()) {
      within(300 * MILLI, () -> script.diskLatency(node, fsyncNanos));
    }
  }

  /** Kills a node. The sessions at that node no longer count as healthy. */
  void kill(SimNode<AppliedResult> node) {
    ignoreSessionsAt(node);
    script.kill(node);
  }

  void ignoreSessionsAt(SimNode<AppliedResult> node) {
    sessions.removeIf(session -> session.port.node == node);
  }

  /**
   * Runs for this time, stops the writers, and awaits their answers. Then it ends all disturbances,
   * prints the figures, and checks that the answers were true.
   */
  void measure(long nanos) {
    begin = system.simulation.now();
    end = begin + nanos;
    script.runFor(nanos);
    writers.stop();
    script.runFor(SteadyWriters.TIMEOUT);
    script.bandwidth(Long.MAX_VALUE);
    for (SimNode<AppliedResult> node : system.cluster.nodes()) {
      script.diskLatency(node, 0);
      script.fullDisk(node, false);
      script.start(node);
    }
    script.runFor(AFTERMATH_NANOS);
    boolean agree = script.runUntil(system.observed::membersAgree, AFTERMATH_NANOS);
    puts = writers.answered().stream().filter(put -> put.answeredAt() >= begin).toList();
    System.out.println(figures());
    script.runFor(0);
    assertTrue(agree, "all nodes come to the same state");
    assertEquals(List.of(), writers.misreported(), "puts with a wrong answer");
  }

  /** The checks that most scenarios share. */
  void assertUndisturbed(List<Integer> writtenNodes) {
    assertAllHold();
    assertWritesGoOn(writtenNodes, 2 * SteadyWriters.TIMEOUT);
    long unknown = count(ALL, Outcome.UNKNOWN);
    assertTrue(unknown * 10 <= count(ALL, Outcome.OK), unknown + " puts have an unknown outcome");
  }

  void assertServeReads(List<Integer> nodes) {
    for (int node : nodes) {
      assertFalse(symptoms.get(node).wasBehind, node(node).id() + " has sent readers away");
    }
  }

  void assertAllHold() {
    assertEquals(0, inDoubt(), "holders in doubt");
    assertEquals(0, disconnected(), "disconnected ZooKeeper clients");
  }

  void assertWritesGoOn(List<Integer> nodes, long gapNanosMax) {
    for (int node : nodes) {
      long gap = longestGap(node);
      assertTrue(
          gap < Math.min(gapNanosMax, end - begin),
          "no put succeeded at " + node(node).id() + " for " + gap / MILLI + " ms");
    }
  }

  void assertPutsUseHalfOf(long bytesPerSecond) {
    assertTrue(
        2 * putRate() >= bytesPerSecond,
        "puts use " + putRate() + " of " + bytesPerSecond + " bytes/s");
  }

  void assertFewPutsFail() {
    long failed = puts.size() - count(ALL, Outcome.OK);
    assertTrue(failed * 10 <= puts.size(), failed + " of " + puts.size() + " puts have failed");
  }

  long elections() {
    return term - firstTerm;
  }

  private long inDoubt() {
    return holders.stream().filter(holder -> holder.margin() <= 0).count();
  }

  private long disconnected() {
    return sessions.stream().filter(session -> session.margin() == 0).count();
  }

  private long count(List<Integer> nodes, Outcome outcome) {
    return puts.stream()
        .filter(put -> nodes.contains(put.node()) && put.outcome() == outcome)
        .count();
  }

  private List<Put> successesInTime() {
    return puts.stream()
        .filter(put -> put.outcome() == Outcome.OK && put.answeredAt() <= end)
        .toList();
  }

  long putRate() {
    return successesInTime().stream().mapToLong(Put::bytes).sum() * SECOND / (end - begin);
  }

  private long longestGap(int node) {
    long last = begin;
    long gap = 0;
    for (Put put : successesInTime()) {
      if (put.node() == node) {
        gap = Math.max(gap, put.answeredAt() - last);
        last = put.answeredAt();
      }
    }
    return Math.max(gap, end - last);
  }

  private String figures() {
    StringJoiner nodes = new StringJoiner(", ");
    for (int node : ALL) {
      StringJoiner counts = new StringJoiner("/");
      for (Outcome outcome : Outcome.values()) {
        counts.add(Long.toString(count(List.of(node), outcome)));
      }
      String mark = node == firstLeader ? "* " : " ";
      nodes.add(node(node).id() + mark + counts + " gap " + longestGap(node) / MILLI + " ms");
    }
    return String.format(
        Locale.ROOT,
        "%s: in doubt %d/%d (margin %d ms, slowest renewal %d ms); disconnected %d/%d (margin %d"
            + " ms); ok/not applied/unknown %s; %d kB/s, %d %% of the link; elections %d",
        name,
        inDoubt(),
        holders.size(),
        holders.stream().mapToLong(HealthyHolder::margin).min().orElseThrow() / MILLI,
        holders.stream().mapToLong(HealthyHolder::slowestRenewal).max().orElseThrow() / MILLI,
        disconnected(),
        sessions.size(),
        sessions.stream().mapToLong(HealthySession::margin).min().orElseThrow() / MILLI,
        nodes,
        putRate() / 1_000,
        100 * putRate() / bandwidth,
        elections());
  }

  @Override
  public void close() {
    script.close();
  }
}
