package io.lockstep.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.watch.Event.ShardChange;
import io.lockstep.raft.sim.Fault;
import io.lockstep.raft.sim.RunReport;
import io.lockstep.raft.sim.SimSuite;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.util.EnumSet;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/** Runs the whole system with many seeds, and checks each run against the contract. */
class SystemSimulationTest {
  private static final long SEEDS = Long.getLong("sim.system.seeds", 60);
  private static final int FEW_SEEDS = 6;
  private static final int REPEATED_SEEDS = 10;
  private static final int THREADS = 2;

  private final SystemScenario scenario = new SystemScenario();
  private final Map<Long, Long> digests = new ConcurrentHashMap<>();

  @Test
  void firstSeedsKeepTheContract() {
    run(FEW_SEEDS);
    repeat(1);
  }

  @InGroup(Group.SIMULATION)
  @Test
  void runsKeepTheContractAndAreReproducible() {
    SimSuite suite = run(SEEDS);
    for (Fault fault : Fault.values()) {
      assertTrue(suite.faults().of(fault) > 0, "never occurred: " + fault);
    }
    for (Feature feature : Feature.values()) {
      assertTrue(scenario.tally().of(feature) > 0, "never used with success: " + feature);
    }
    assertTrue(scenario.tally().reverts.sum() > 0, "never applied: a revert");
    assertTrue(scenario.tally().quotaRefusals.sum() > 0, "never refused by a quota");
    assertTrue(scenario.tally().shardTasks.sum() > SEEDS, "tasks on shards: " + scenario.tally());
    assertEquals(
        EnumSet.complementOf(EnumSet.of(ShardChange.DELETED)), scenario.tally().shardChanges);
    assertTrue(scenario.tally().leaseReads() > SEEDS, "reads by lease: " + scenario.tally());
    repeat(Math.min(REPEATED_SEEDS, SEEDS));
  }

  private SimSuite run(long seeds) {
    SimSuite suite =
        SimSuite.of(scenario, 1, seeds, THREADS, r -> digests.put(r.seed(), r.digest()));
    System.out.println("system: " + suite.summary() + "; extra clients: " + scenario.tally());
    assertTrue(suite.failed().isEmpty(), () -> suite.firstFailure(scenario));
    assertTrue(suite.operations() > 50 * seeds, "responses to clients: " + suite.operations());
    return suite;
  }

  private void repeat(long seeds) {
    for (long seed = 1; seed <= seeds; seed++) {
      RunReport again = scenario.run(seed);
      assertEquals(digests.get(seed), again.digest(), "seed " + seed + " gave two different runs");
    }
  }
}
