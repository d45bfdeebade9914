package io.lockstep.raft.sim;

import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** A scenario that tests lease reads with every seed. */
final class LeaseScenario implements Scenario {
  /**
   * Lets clocks deviate from true time by 30 %, far more than the 10 % allowed between two clocks.
   */
  static final int WRONG_DRIFT_PPM = 300_000;

  private static final FaultPlan PLAN = new FaultPlan(EnumSet.of(Fault.LEASE_READS, Fault.DRIFT));

  private final String name;
  private final int driftPpmMax;
  private final LongAdder reads = new LongAdder();

  private LeaseScenario(String name, int driftPpmMax) {
    this.name = name;
    this.driftPpmMax = driftPpmMax;
  }

  /** Returns runs whose clocks drift as much as lease reads allow. */
  static LeaseScenario withinTheBound() {
    return new LeaseScenario("leases", RunSettings.LEASE_DRIFT_PPM);
  }

  /** Returns runs whose clocks drift more than lease reads allow. */
  static LeaseScenario beyondTheBound() {
    return new LeaseScenario("clocks beyond the bound", WRONG_DRIFT_PPM);
  }

  /** The number of reads that leaders have served by lease, in all runs. */
  long reads() {
    return reads.sum();
  }

  int driftPpmMax() {
    return driftPpmMax;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public RunReport run(RunSettings settings, PlantedBug bug, @Nullable Appendable echo) {
    RunSettings leased = RunSettings.leases(settings.seed(), PLAN, driftPpmMax);
    return new SimRun<>(leased, bug, SimLogs::open, RaftWorkload::service, this::workload, echo)
        .run();
  }

  private Workload<Long> workload(SimCluster<Long> cluster) {
    long[] before = new long[cluster.nodes().size()];
    cluster.observe((node, status) -> {
      reads.add(Math.max(0, status.leaseReads() - before[node.index()]));
      before[node.index()] = status.leaseReads();
    });
    return new RaftWorkload(cluster);
  }

  @Override
  public List<PlantedBug> bugs() {
    return List.of();
  }
}
