package io.lockstep.raft.sim;

import io.lockstep.raft.RaftOptions;
import io.lockstep.raft.SnapshotOptions;
import io.lockstep.raft.node.NodeOptions;
import io.lockstep.raft.sim.check.Violation;
import java.util.EnumSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A short run within the limits of the TLA+ model, and its recorded steps: three voters that never
 * change, no snapshots, no damage, and no full disk. All other faults may occur.
 *
 * @param violation the first violated invariant; null if the run passed
 */
public record RecordedRun(
    long seed, String bug, List<RecordedStep> steps, @Nullable Violation violation) {
  private static final long MILLI = 1_000_000;

  private static final EnumSet<Fault> BEYOND_THE_MODEL =
      EnumSet.of(Fault.ROT, Fault.MEMBERSHIP, Fault.LEASE_READS, Fault.FULL_DISK, Fault.OVERLOAD);

  /** Runs {@code seed} to its end, or to the first violation. */
  public static RecordedRun of(long seed, PlantedBug bug) {
    StepRecorder recorder = new StepRecorder(bug);
    RunSettings settings = settings(seed);
    Simulation simulation = new Simulation(seed, null);
    SimCluster<Long> cluster =
        new SimCluster<>(simulation, settings, recorder, SimLogs::open, RaftWorkload::service);
    RaftWorkload workload = new RaftWorkload(cluster);
    Nemesis<Long> nemesis = new Nemesis<>(cluster);
    cluster.observe(nemesis::observed);
    cluster.onSend(nemesis::sent);
    cluster.startAll();
    workload.start();
    nemesis.start();
    boolean more = true;
    while (more && cluster.invariants().violation() == null) {
      more = simulation.step(settings.faultNanos());
    }
    return new RecordedRun(
        seed, bug.name(), List.copyOf(recorder.steps()), cluster.invariants().violation());
  }

  /** Short election timeouts and few writes give many terms with short logs. */
  private static RunSettings settings(long seed) {
    Chance chance = Chance.of(seed, "recorded");
    EnumSet<Fault> faults = EnumSet.noneOf(Fault.class);
    for (Fault fault : EnumSet.complementOf(BEYOND_THE_MODEL)) {
      if (chance.oneIn(2)) {
        faults.add(fault);
      }
    }
    FaultPlan plan = new FaultPlan(faults);
    int appendBytesMax = chance.oneIn(2) ? 1 : 1 << 20;
    RaftOptions options =
        new RaftOptions(
            /* heartbeatMillis= */ 20,
            /* electionTimeoutMillisMin= */ 80,
            /* electionTimeoutMillisMax= */ 160,
            appendBytesMax,
            /* inflightMessagesMax= */ 8,
            /* inflightBytesMax= */ 1 << 20,
            /* tailBytesMax= */ 1 << 20,
            /* applyBytesMax= */ 1 << 20,
            /* requestsInflightMax= */ 64,
            /* idleStampMillis= */ 1_000,
            SnapshotOptions.DEFAULT);
    return new RunSettings(
        seed,
        3,
        plan,
        NetworkProfile.of(Chance.of(seed, "network profile"), plan),
        options,
        NodeOptions.DEFAULT,
        2_500 * MILLI,
        150 * MILLI,
        chance.between(100, 4_000) * 1_000,
        5_000,
        plan.has(Fault.DRIFT) ? 10_000 : 0,
        3,
        120 * MILLI);
  }
}
