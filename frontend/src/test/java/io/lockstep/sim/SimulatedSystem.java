package io.lockstep.sim;

import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.Request;
import io.lockstep.raft.sim.Fault;
import io.lockstep.raft.sim.PlantedBug;
import io.lockstep.raft.sim.RunReport;
import io.lockstep.raft.sim.RunSettings;
import io.lockstep.raft.sim.SimCluster;
import io.lockstep.raft.sim.SimNode;
import io.lockstep.raft.sim.SimRun;
import io.lockstep.raft.sim.Workload;
import io.lockstep.service.Coordinator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Simulated nodes with the real service and state machine, for the clients of any protocol. */
public final class SimulatedSystem {
  private static final long FLOOD_NANOS_MAX = 3_000_000_000L;

  private final SimCluster<AppliedResult> cluster;
  private final Witness witness;
  private int floods;

  SimulatedSystem(SimCluster<AppliedResult> cluster, Witness witness) {
    this.cluster = cluster;
    this.witness = witness;
    witness.attach(cluster.simulation()::now, cluster::fail);
  }

  /** Runs the nodes once, with these clients. */
  public static RunReport run(
      RunSettings settings,
      PlantedBug bug,
      Function<SimulatedSystem, Workload<AppliedResult>> clients,
      @Nullable Appendable echo) {
    SystemBug planted = bug instanceof SystemBug system ? system : null;
    Witness witness = new Witness(SystemBug.rules(planted));
    return SimRun.<AppliedResult>of(
            settings.plan().has(Fault.OVERLOAD) ? settings.withDefaultOptions() : settings,
            bug,
            node -> new SystemService(node, planted, settings, witness, ""),
            cluster -> clients.apply(new SimulatedSystem(cluster, witness)),
            echo)
        .run();
  }

  public SimCluster<AppliedResult> cluster() {
    return cluster;
  }

  Witness witness() {
    return witness;
  }

  /** Passes on the state after each entry, as soon as the first node has applied that entry. */
  public void observe(Consumer<State> applied) {
    witness.observe(applied);
  }

  /** Sends more writes of keys to a node than it accepts, and ignores their outcomes. */
  public void flood(SimNode<AppliedResult> node) {
    if (floods++ < SystemWorkload.FLOODS_MAX && node.service() instanceof ServiceProcess process) {
      process.onThread(SimulatedSystem::flood);
    }
  }

  private static void flood(Coordinator coordinator) {
    long deadline = coordinator.clock().nanoTime() + FLOOD_NANOS_MAX;
    Command put =
        KeyCalls.put("f", "", new LeaseBinding.Detach(), new KeyCondition.Always(), List.of());
    for (int i = 0; i < SystemWorkload.FLOOD_WRITES; i++) {
      coordinator.submit(new Request("flood", null, put), deadline, _ -> {});
    }
  }

  /** Whether all members have applied all entries. Their states must then be equal. */
  public boolean membersAgree() {
    if (!cluster.membershipSettled()) {
      return false;
    }
    for (SimNode<AppliedResult> node : cluster.members()) {
      if (!(node.service() instanceof SystemService service)
          || service.view().appliedIndex() < witness.lastIndex()) {
        return false;
      }
    }
    long expected = witness.digest();
    for (SimNode<AppliedResult> node : cluster.members()) {
      if (node.service() instanceof SystemService service
          && service.view().stateHash() != expected) {
        cluster.fail(
            "equal state at equal index", node.id() + " at " + service.view().appliedIndex());
      }
    }
    return true;
  }
}
