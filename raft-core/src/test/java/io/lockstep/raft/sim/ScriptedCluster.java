package io.lockstep.raft.sim;

import io.lockstep.raft.SnapshotOptions;
import io.lockstep.raft.sim.check.Violation;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/**
 * Three nodes with the default options, to which only those faults happen that a test causes.
 *
 * @param <R> the state machine's result
 */
public final class ScriptedCluster<R> implements AutoCloseable {
  private static final long POLL_NANOS = 10_000_000;

  private final Simulation simulation;
  private final SimCluster<R> cluster;

  /** Starts the nodes of {@link #settings}. */
  public ScriptedCluster(RunSettings settings, SimService.Factory<R> services) {
    this(settings, services, SimLogs::openLarge);
  }

  /** Starts nodes whose logs have segments of this size. */
  public ScriptedCluster(RunSettings settings, SimService.Factory<R> services, int segmentBytes) {
    this(settings, services, SimLogs.withSegments(segmentBytes));
  }

  private ScriptedCluster(RunSettings settings, SimService.Factory<R> services, LogFactory logs) {
    simulation = new Simulation(settings.seed(), null);
    cluster = new SimCluster<>(simulation, settings, PlantedBug.NONE, logs, services);
    cluster.skipStateDigests();
    cluster.network().makeReliable();
    cluster.startAll();
  }

  public static RunSettings settings(long seed, SnapshotOptions snapshots) {
    return RunSettings.calm(seed, 3).withDefaultOptions(snapshots);
  }

  public SimCluster<R> cluster() {
    return cluster;
  }

  /** Limits each direction of each link. */
  public void bandwidth(long bytesPerSecond) {
    cluster.network().bandwidth(bytesPerSecond);
  }

  /** Limits each direction of the links of one node. */
  public void bandwidth(SimNode<R> node, long bytesPerSecond) {
    cluster.network().bandwidth(node.index(), bytesPerSecond);
  }

  /** Sets whether the disk of the node has no space for a further log segment. */
  public void fullDisk(SimNode<R> node, boolean isFull) {
    node.disk().full(isFull);
  }

  /** Sets the space that the log and the snapshots of the node share. */
  public void diskCapacity(SimNode<R> node, long bytes) {
    node.disk().capacity(bytes);
  }

  /** The space that the log and the snapshots of the node use. */
  public long diskUsage(SimNode<R> node) {
    return node.disk().usedBytes();
  }

  /** Lets the node take this time for each further MiB of a snapshot. Its log stays fast. */
  public void snapshotLatency(SimNode<R> node, long nanos) {
    node.disk().snapshotLatency(nanos);
  }

  /** Sets whether the heap of the node, of 16 MiB, is nearly full whenever it keeps a snapshot. */
  public void smallHeap(SimNode<R> node, boolean isSmall) {
    node.hasSmallHeap = isSmall;
  }

  /** Keeps the node from encoding a snapshot for this time, as a huge state does. */
  public void delaySnapshots(SimNode<R> node, long nanos) {
    Objects.requireNonNull(node.loops()).snapshots().stallUntil(simulation.now() + nanos);
  }

  /** Keeps the node from applying entries for this time. */
  public void delayApplying(SimNode<R> node, long nanos) {
    Objects.requireNonNull(node.loops()).apply().stallUntil(simulation.now() + nanos);
  }

  /** Adds a constant time to the round trip of each link. */
  public void roundTrip(long nanos) {
    cluster.network().distance(nanos / 2);
  }

  /** Lets each further fsync of the node block its thread for this time. */
  public void diskLatency(SimNode<R> node, long nanos) {
    node.disk().latency(nanos);
  }

  /** Kills a node. It stays down until {@link #start}. */
  public void kill(SimNode<R> node) {
    node.keepDown(true);
    node.crash(false);
  }

  /** Starts a node unless it runs. */
  public void start(SimNode<R> node) {
    node.keepDown(false);
    node.start();
  }

  /** Lets time pass while all processes are paused, which costs no events. */
  public void pauseAll(long nanos) {
    cluster.nodes().forEach(node -> node.pauseUntil(simulation.now() + nanos));
    runFor(nanos);
  }

  /** The bytes of snapshots that the nodes have sent to each other. */
  public long snapshotBytes() {
    return cluster.network().snapshotBytes();
  }

  /** Lets time pass, and fails at the first violation of an invariant. */
  public void runFor(long nanos) {
    long end = simulation.now() + nanos;
    boolean more = true;
    while (more) {
      more = simulation.step(end);
      Violation violation = cluster.invariants().violation();
      if (violation != null) {
        throw new AssertionError("seed " + cluster.settings().seed() + ": " + violation, violation);
      }
    }
  }

  /** Lets time pass until the condition holds. False if it does not hold in time. */
  public boolean runUntil(BooleanSupplier condition, long nanosMax) {
    long end = simulation.now() + nanosMax;
    while (!condition.getAsBoolean()) {
      if (simulation.now() >= end) {
        return false;
      }
      runFor(POLL_NANOS);
    }
    return true;
  }

  @Override
  public void close() {
    cluster.endBlockedProcesses();
  }
}
