package io.lockstep.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.apply.SafetyRules;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Result;
import io.lockstep.raft.sim.Fault;
import io.lockstep.raft.sim.FaultPlan;
import io.lockstep.raft.sim.PlantedBug;
import io.lockstep.raft.sim.RunReport;
import io.lockstep.raft.sim.RunSettings;
import io.lockstep.raft.sim.SimCluster;
import io.lockstep.raft.sim.SimNode;
import io.lockstep.raft.sim.SimRun;
import io.lockstep.service.SubmissionResult;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Runs the whole system with a preferred zone for the leader, and with {@link BookingClient}s. The
 * runs are longer than the usual ones, so that the leadership moves while faults occur.
 */
@InGroup(Group.MODEL)
class ZoneSimulationTest {
  private static final long SEEDS = Long.getLong("sim.zone.seeds", 4);
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final int CLIENT = 2_000;

  private final Set<String> seen = new TreeSet<>();

  @Test
  void leadershipReturnsToItsZoneAfterFaultsAndStays() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      new Run(seed).check();
    }
    Set<String> expected =
        Set.of("Add Added", "Add OutOfBounds", "RenewWithTtl Renewed", "ReleaseAfter LockReleased");
    assertTrue(seen.containsAll(expected), seen::toString);
  }

  private static RunSettings settings(long seed) {
    FaultPlan plan =
        new FaultPlan(EnumSet.of(Fault.KILL, Fault.PARTITION, Fault.ONE_WAY_CUT, Fault.PAUSE));
    RunSettings usual = RunSettings.of(seed, plan).withDefaultOptions();
    return new RunSettings(
        seed,
        seed % 2 == 0 ? 5 : 3,
        plan,
        usual.network(),
        usual.raftOptions(),
        usual.nodeOptions(),
        45 * SECOND,
        8 * SECOND,
        usual.forceNanos(),
        usual.taskNanos(),
        0,
        1,
        SECOND / 10);
  }

  private static String zoneOf(SimNode<AppliedResult> node) {
    return "zone-" + node.index() % 3;
  }

  private final class Run {
    private final RunSettings settings;
    private @Nullable SimCluster<AppliedResult> started;
    private String preferred = "";

    Run(long seed) {
      settings = settings(seed);
    }

    void check() {
      Witness witness = new Witness(new SafetyRules());
      RunReport report =
          SimRun.<AppliedResult>of(
                  settings,
                  PlantedBug.NONE,
                  node -> new SystemService(node, null, settings, witness, zoneOf(node)),
                  cluster -> workload(cluster, witness),
                  null)
              .run();
      String run = "seed " + settings.seed();
      assertNull(report.violation(), run);
      SimCluster<AppliedResult> cluster = Objects.requireNonNull(started);
      for (int second = 0; second < 700 && !preferred.equals(leaderZone(cluster)); second++) {
        advance(cluster, 1);
      }
      assertEquals(preferred, leaderZone(cluster), run);
      long term = term(cluster);
      advance(cluster, 45);
      assertEquals(term, term(cluster), run);
      assertNull(cluster.invariants().violation(), run);
    }

    private SystemWorkload workload(SimCluster<AppliedResult> cluster, Witness witness) {
      started = cluster;
      SystemWorkload workload =
          new SystemWorkload(new SimulatedSystem(cluster, witness), null, new SystemTally());
      new BookingClient(workload, CLIENT + 1, seen).start();
      new BookingClient(workload, CLIENT + 2, seen).start();
      prefer(cluster, new ClientCalls(workload, CLIENT));
      return workload;
    }

    /** Prefers another zone than that of the first leader. */
    private void prefer(SimCluster<AppliedResult> cluster, ClientCalls calls) {
      SimNode<AppliedResult> leader = cluster.leader();
      if (leader == null) {
        cluster.simulation().after(SECOND / 10, () -> prefer(cluster, calls));
        return;
      }
      if (preferred.isEmpty()) {
        preferred = "zone-" + (leader.index() + 1) % 3;
      }
      calls.otherNode();
      calls.submit(
          null,
          new Command.SetLeaderZone(preferred),
          answer -> {
            if (!(answer instanceof SubmissionResult.Done done
                && done.applied().result() instanceof Result.Done)) {
              cluster.simulation().after(SECOND / 10, () -> prefer(cluster, calls));
            }
          });
    }
  }

  private static void advance(SimCluster<AppliedResult> cluster, int seconds) {
    long end = cluster.simulation().now() + seconds * SECOND;
    boolean more = true;
    while (more) {
      more = cluster.simulation().step(end);
    }
  }

  private static @Nullable String leaderZone(SimCluster<AppliedResult> cluster) {
    SimNode<AppliedResult> leader = cluster.leader();
    return leader == null ? null : zoneOf(leader);
  }

  private static long term(SimCluster<AppliedResult> cluster) {
    return Objects.requireNonNull(Objects.requireNonNull(cluster.leader()).raft()).status().term();
  }
}
