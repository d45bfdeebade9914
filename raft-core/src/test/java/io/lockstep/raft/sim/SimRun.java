package io.lockstep.raft.sim;

import io.lockstep.raft.sim.check.Violation;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One run. First, faults occur under load. Then all faults end, and the cluster must make progress
 * within a time limit. Finally the clients stop, and all nodes must reach the same state.
 *
 * @param <R> the state machine's result
 */
public final class SimRun<R> {
  private static final int WRITES_DEMANDED = 5;

  private final RunSettings settings;
  private final Simulation simulation;
  private final SimCluster<R> cluster;
  private final Workload<R> workload;
  private final Nemesis<R> nemesis;
  private final MembershipNemesis<R> membershipNemesis;
  private final RotNemesis<R> rotNemesis;
  private final LeaseNemesis<R> leaseNemesis;

  SimRun(
      RunSettings settings,
      PlantedBug bug,
      LogFactory logs,
      SimService.Factory<R> services,
      Workload.Factory<R> workloads,
      @Nullable Appendable echo) {
    this.settings = settings;
    simulation = new Simulation(settings.seed(), echo);
    cluster = new SimCluster<>(simulation, settings, bug, logs, services);
    workload = workloads.create(cluster);
    nemesis = new Nemesis<>(cluster);
    membershipNemesis = new MembershipNemesis<>(cluster);
    rotNemesis = new RotNemesis<>(cluster);
    leaseNemesis = new LeaseNemesis<>(cluster);
    cluster.observe(nemesis::observed);
    cluster.onSend(nemesis::sent);
    cluster.onFlood(workload::flood);
  }

  /** Creates a run with the production log. */
  public static <R> SimRun<R> of(
      RunSettings settings,
      PlantedBug bug,
      SimService.Factory<R> services,
      Workload.Factory<R> workloads,
      @Nullable Appendable echo) {
    return new SimRun<>(settings, bug, SimLogs::open, services, workloads, echo);
  }

  /** Runs to the end or to the first violation. */
  public RunReport run() {
    cluster.startAll();
    workload.start();
    nemesis.start();
    membershipNemesis.start();
    rotNemesis.start();
    leaseNemesis.start();
    runUntil(settings.faultNanos());
    nemesis.stop();
    membershipNemesis.stop();
    rotNemesis.stop();
    leaseNemesis.stop();
    cluster.heal();
    demandProgress();
    workload.stop();
    demandAgreement();
    if (cluster.invariants().violation() == null) {
      workload.checkEnd();
    }
    RunReport report = report();
    cluster.endBlockedProcesses();
    return report;
  }

  private void runUntil(long time) {
    boolean more = true;
    while (more && cluster.invariants().violation() == null) {
      try {
        more = simulation.step(time);
      } catch (RuntimeException | Error thrown) {
        StringWriter stack = new StringWriter();
        thrown.printStackTrace(new PrintWriter(stack));
        cluster.fail("no part of a node throws", stack.toString());
      }
    }
  }

  /**
   * Returns the time limit for progress and agreement. Ten election timeouts are enough for a
   * cluster without faults. Clients also need time to find the leader among all machines, members
   * or not.
   */
  private long timeLimit() {
    long timeout = settings.raftOptions().electionTimeoutMillisMax() * 1_000_000;
    long search = 100L * settings.machines() * settings.clientPauseNanos();
    return 10 * timeout + 5_000_000_000L + search;
  }

  private void demandProgress() {
    long demanded = workload.progress() + WRITES_DEMANDED;
    long deadline = simulation.now() + timeLimit();
    while (workload.progress() < demanded && simulation.now() < deadline) {
      if (cluster.invariants().violation() != null) {
        return;
      }
      runUntil(simulation.now() + 50_000_000);
    }
    if (workload.progress() < demanded) {
      cluster.fail(
          "a healed cluster makes progress",
          "no " + WRITES_DEMANDED + " writes within " + timeLimit() / 1_000_000 + " ms");
    }
  }

  private void demandAgreement() {
    long deadline = simulation.now() + workload.stopNanosMax() + timeLimit();
    runUntil(simulation.now() + 200_000_000);
    while (!workload.settled() && simulation.now() < deadline) {
      if (cluster.invariants().violation() != null) {
        return;
      }
      runUntil(simulation.now() + 50_000_000);
    }
    if (!workload.settled()) {
      cluster.fail(
          "all nodes come to the same state", "not within " + timeLimit() / 1_000_000 + " ms");
    }
  }

  private FaultTally faults() {
    FaultTally faults = new FaultTally();
    faults.add(nemesis.done());
    faults.add(cluster.network().done());
    faults.add(Fault.MEMBERSHIP, membershipNemesis.done());
    faults.add(Fault.LOST_DISK, membershipNemesis.disksLost());
    faults.add(Fault.ROT, rotNemesis.done());
    faults.add(Fault.LEASE_READS, leaseNemesis.done());
    faults.add(Fault.DRIFT, settings.driftPpmMax() > 0 ? 1 : 0);
    return faults;
  }

  private RunReport report() {
    Violation violation = cluster.invariants().violation();
    return new RunReport(
        settings.seed(),
        settings.plan(),
        simulation.trace().digest(),
        simulation.events(),
        simulation.now(),
        workload.operations(),
        faults(),
        violation,
        violation == null ? List.of() : simulation.trace().last(60));
  }
}
