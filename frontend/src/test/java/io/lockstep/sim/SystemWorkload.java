package io.lockstep.sim;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.raft.sim.Chance;
import io.lockstep.raft.sim.Fault;
import io.lockstep.raft.sim.FaultPlan;
import io.lockstep.raft.sim.SimCluster;
import io.lockstep.raft.sim.SimNode;
import io.lockstep.raft.sim.Simulation;
import io.lockstep.raft.sim.Workload;
import io.lockstep.raft.sim.check.Violation;
import io.lockstep.raft.sim.check.WatchCompleteness;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The clients of a run, with their histories and the checks at its end. */
final class SystemWorkload implements Workload<AppliedResult> {
  /** Progress increases by this number when every client has got another response. */
  private static final int WEIGHT = 5;

  /**
   * The number of writes in a flood. It is more than the nodes accept at once in a run with floods.
   */
  static final int FLOOD_WRITES = 700;

  static final int FLOODS_MAX = 4;
  private static final int FLOOD_CLIENT = 1_000;
  private static final int ID_CLIENTS = 2;
  private static final long MILLI = 1_000_000;

  /** One watcher of each kind. */
  private static final int WATCHERS = 3;

  private final SimulatedSystem system;
  private final SimCluster<AppliedResult> cluster;
  private final Simulation simulation;
  private final Witness witness;
  private final Chance chance;
  private final @Nullable SystemBug bug;
  private final SystemHistory history;
  private final WorldClock world;
  private final List<SystemClient> clients = new ArrayList<>();
  private final List<IdClient> idClients = new ArrayList<>();
  private final List<SystemWatcher> watchers = new ArrayList<>();
  private final ExtraClients extraClients;
  private final SystemTally tally;
  private @Nullable ShardWorkload shards;
  private boolean stopped;
  private int floods;

  SystemWorkload(SimulatedSystem system, @Nullable SystemBug bug, SystemTally tally) {
    this.system = system;
    this.cluster = system.cluster();
    this.simulation = cluster.simulation();
    this.witness = system.witness();
    this.bug = bug;
    chance = Chance.of(cluster.settings().seed(), "system clients");
    world = WorldClock.of(cluster.settings());
    history = new SystemHistory(witness, world);
    int count = cluster.settings().clients() + 1;
    for (int i = 0; i < count; i++) {
      clients.add(new SystemClient(this, i));
    }
    for (int i = 0; i < ID_CLIENTS; i++) {
      idClients.add(new IdClient(this, FLOOD_CLIENT + 1 + i));
    }
    for (int i = 0; i < WATCHERS; i++) {
      watchers.add(new SystemWatcher(this, i, bug));
    }
    extraClients = new ExtraClients(this, tally::used);
    this.tally = tally;
    tally.follow(cluster);
  }

  ExtraClients extraClients() {
    return extraClients;
  }

  SimCluster<AppliedResult> cluster() {
    return cluster;
  }

  Simulation simulation() {
    return simulation;
  }

  SystemTally tally() {
    return tally;
  }

  Chance chance() {
    return chance;
  }

  WorldClock world() {
    return world;
  }

  SystemHistory history() {
    return history;
  }

  @Nullable SystemBug bug() {
    return bug;
  }

  Witness witness() {
    return witness;
  }

  /**
   * Returns the time until which a holder may rely on a lease: {@code sentAt} plus {@code
   * expiresInMillis}, as the holder's rule in the contract says.
   */
  long safeUntil(long sentAt, long expiresInMillis) {
    long drift = cluster.settings().driftPpmMax();
    return sentAt + expiresInMillis * (MILLI - drift);
  }

  boolean isStopped() {
    return stopped;
  }

  @Override
  public void start() {
    clients.forEach(SystemClient::pause);
    idClients.forEach(IdClient::pause);
    // Most runs have no quota, because the state machine then takes a shorter path.
    if (cluster.settings().seed() % 4 == 0) {
      new QuotaClient(this, FLOOD_CLIENT - 1).pause();
    }
    watchers.forEach(SystemWatcher::start);
    extraClients.start();
    if (cluster.settings().seed() % 8 == 6) {
      shards = new ShardWorkload(this);
      shards.start();
    }
  }

  /**
   * Sends hundreds of writes within a few milliseconds. Some of them are refused, and must never
   * take effect.
   */
  @Override
  public void flood(SimNode<AppliedResult> node) {
    if (floods++ < FLOODS_MAX) {
      ClientCalls calls = new ClientCalls(this, FLOOD_CLIENT);
      clients.forEach(
          client -> simulation.after(chance.below(20 * MILLI), client::renewDuringFlood));
      for (int i = 0; i < FLOOD_WRITES; i++) {
        String value = "f" + floods + "-" + i;
        // Renewals are batched for a short time. Delay the writes until the renewals are on their
        // way to the log.
        long delay = chance.between(50 * MILLI, 70 * MILLI);
        simulation.after(delay, () -> calls.write(node, value));
      }
    }
  }

  /**
   * Whether a renewal must be accepted despite a flood of writes, because no other fault impedes
   * the nodes.
   */
  boolean renewalsMustPass() {
    FaultPlan plan = cluster.settings().plan();
    return plan.has(Fault.OVERLOAD)
        && Stream.of(
                Fault.PAUSE, Fault.STALL, Fault.SLOW_DISK, Fault.FULL_DISK, Fault.FAILING_FORCE)
            .noneMatch(plan::has);
  }

  @Override
  public void stop() {
    stopped = true;
    if (shards != null) {
      shards.finish();
    }
  }

  @Override
  public long stopNanosMax() {
    return shards == null ? 0 : ShardWorkload.BALANCE_NANOS;
  }

  @Override
  public long progress() {
    long least = Long.MAX_VALUE;
    for (SystemClient client : clients) {
      least = Math.min(least, client.answered());
    }
    return least * WEIGHT;
  }

  @Override
  public long operations() {
    long sum = 0;
    for (SystemClient client : clients) {
      sum += client.answered();
    }
    return sum;
  }

  @Override
  public boolean settled() {
    if (shards != null && !shards.isFinished()) {
      return false;
    }
    return watchers.stream().allMatch(watcher -> watcher.complete() >= witness.revision())
        && system.membersAgree();
  }

  @Override
  public void checkEnd() {
    try {
      history.check();
      WatchCompleteness truth = new WatchCompleteness(witness.changes());
      watchers.forEach(watcher -> watcher.check(truth));
    } catch (Violation violation) {
      cluster.invariants().report(violation);
    }
  }
}
