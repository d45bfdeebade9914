package io.lockstep.zookeeper.sim;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.tree.ZnodeChange;
import io.lockstep.raft.sim.Chance;
import io.lockstep.raft.sim.SimCluster;
import io.lockstep.raft.sim.SimNode;
import io.lockstep.raft.sim.Simulation;
import io.lockstep.raft.sim.Workload;
import io.lockstep.sim.SimulatedSystem;
import io.lockstep.zookeeper.session.SessionTimeouts;
import io.lockstep.zookeeper.wire.OpCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The clients of a run, the ports of its nodes, and the checks that concern several clients. */
final class ZooKeeperWorkload implements Workload<AppliedResult> {
  private static final int CLIENTS = 6;
  private static final long MILLI = 1_000_000;
  private static final SessionTimeouts TIMEOUTS =
      new SessionTimeouts(100, SimClient.TIMEOUT_MILLIS_MAX);

  final SimCluster<AppliedResult> cluster;
  final Simulation simulation;
  final TreeHistory history = new TreeHistory();
  final @Nullable ZooKeeperBug bug;

  private final SimulatedSystem system;
  private final Consumer<Occurrence> tally;
  private final List<SimClient> clients = new ArrayList<>();
  private final Map<Integer, SimPort> ports = new TreeMap<>();
  private final Map<Long, SessionWitness> sessions = new TreeMap<>();

  /** The sessions whose ephemeral nodes the cluster has deleted. */
  private final Set<Long> ended = new TreeSet<>();

  /** The highest term that had a leader, by the revision at which that leader was seen. */
  private final NavigableMap<Long, Long> terms = new TreeMap<>(Map.of(0L, 0L));

  private boolean stopped;

  ZooKeeperWorkload(
      SimulatedSystem system, @Nullable ZooKeeperBug bug, Consumer<Occurrence> tally) {
    this.system = system;
    this.bug = bug;
    this.tally = tally;
    cluster = system.cluster();
    simulation = cluster.simulation();
    system.observe(state -> history.add(state).forEach(this::changed));
    cluster.observe((_, status) -> {
      if (status.isLeader() && status.term() > termOf(Long.MAX_VALUE)) {
        terms.put(history.revision() + 1, status.term());
      }
    });
  }

  void occurred(Occurrence occurrence) {
    tally.accept(occurrence);
  }

  void check(boolean holds, Property property, Supplier<String> detail) {
    if (!holds) {
      cluster.fail(property.text, detail.get());
    }
  }

  long termOf(long revision) {
    return Objects.requireNonNull(terms.floorEntry(revision)).getValue();
  }

  /** The contract's margin for a frame, less the part that the drift of the clocks takes. */
  long delayMax(int timeoutMillis) {
    return TreeLimits.marginMillis(timeoutMillis) * MILLI
        - 2L * timeoutMillis * cluster.settings().driftPpmMax();
  }

  /** The port of a random node; null if that node is down. */
  @Nullable SimPort portOtherThan(int index, Chance chance) {
    List<SimNode<AppliedResult>> nodes = new ArrayList<>(cluster.callable());
    if (nodes.size() > 1) {
      nodes.removeIf(node -> node.index() == index);
    }
    SimNode<AppliedResult> node = nodes.get(chance.below(nodes.size()));
    if (node.raft() == null) {
      return null;
    }
    return ports.compute(
        node.index(),
        (_, port) ->
            port != null && !port.process.isOver()
                ? port
                : new SimPort(cluster, node, TIMEOUTS, ZooKeeperBug.rules(bug)));
  }

  SessionWitness opened(long session) {
    return sessions.computeIfAbsent(session, _ -> new SessionWitness(this));
  }

  private void changed(TreeHistory.Change change) {
    long session = change.event().session();
    if (change.event().change() != ZnodeChange.ENDED) {
      opened(session).tookEffect(change);
    } else if (ended.add(session)) {
      simulation.trace().note(simulation.now(), -1, "session ends", session, change.revision());
      clients.forEach(client -> checkLives(session, client));
      if (opened(session).pending.stream()
          .noneMatch(call -> call.operation == OpCode.CLOSE_SESSION)) {
        occurred(Occurrence.EXPIRY);
      }
    }
  }

  /** Promise 3. It is checked when the nodes are deleted, and at each later frame. */
  void checkLives(long session, SimClient client) {
    check(
        !ended.contains(session) || !client.trusts(session),
        Property.EPHEMERALS,
        () -> "client " + client.number + " trusts the ended session " + session);
  }

  void tookLock(SimClient holder) {
    occurred(Occurrence.LOCK_TAKEN);
    List<Integer> holders =
        clients.stream().filter(SimClient::holdsLock).map(client -> client.number).toList();
    check(
        holders.size() <= 1,
        Property.LOCK,
        () -> "client " + holder.number + " is one of " + holders);
  }

  boolean isStopped() {
    return stopped;
  }

  @Override
  public void start() {
    for (int i = 0; i < CLIENTS; i++) {
      clients.add(new SimClient(this, i));
    }
    clients.forEach(SimClient::tick);
  }

  @Override
  public void flood(SimNode<AppliedResult> node) {
    system.flood(node);
  }

  @Override
  public void stop() {
    stopped = true;
  }

  @Override
  public long progress() {
    return clients.stream().mapToLong(SimClient::replies).min().orElseThrow();
  }

  @Override
  public long operations() {
    return clients.stream().mapToLong(SimClient::replies).sum();
  }

  /** A client closes its session only when it has all replies and events. Other sessions expire. */
  @Override
  public boolean settled() {
    return clients.stream().allMatch(SimClient::isFinished)
        && !history.hasSessions()
        && system.membersAgree();
  }

  @Override
  public long stopNanosMax() {
    return 2 * TreeLimits.ttlMillis(SimClient.TIMEOUT_MILLIS_MAX) * MILLI;
  }

  @Override
  public void checkEnd() {
    Set<String> left = history.at(history.revision()).keySet();
    check(
        left.stream().noneMatch(path -> path.endsWith("-") || path.startsWith("/lock/")),
        Property.EPHEMERALS,
        () -> "nodes outlive their sessions: " + left);
  }
}
