package io.lockstep.zookeeper.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.sim.Fault;
import io.lockstep.raft.sim.SimSuite;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Runs ZooKeeper's protocol with many seeds, and checks the order and the locks in each run. */
class ZooKeeperSimulationTest {
  private static final long SEEDS = Long.getLong("sim.zookeeper.seeds", 80);
  private static final int FEW_SEEDS = 4;
  private static final int THREADS = 2;

  private final ZooKeeperScenario scenario = new ZooKeeperScenario();

  @Test
  void firstSeedsKeepTheOrderAndTheLocks() {
    run(FEW_SEEDS, 1);
    requireOccurrences(
        EnumSet.of(Occurrence.EXPIRY, Occurrence.RESUME_AT_ANOTHER_NODE, Occurrence.EVENT));
  }

  @InGroup(Group.SIMULATION)
  @Test
  void runsKeepTheOrderAndTheLocksUnderEachFault() {
    SimSuite suite = run(SEEDS, FEW_SEEDS);
    assertEquals(
        List.of(),
        Stream.of(Fault.values()).filter(fault -> suite.faults().of(fault) == 0).toList(),
        "faults that never occurred");
    requireOccurrences(EnumSet.allOf(Occurrence.class));
  }

  private SimSuite run(long seeds, int repeatedSeeds) {
    Map<Long, Long> digests = new ConcurrentHashMap<>();
    SimSuite suite =
        SimSuite.of(scenario, 1, seeds, THREADS, run -> digests.put(run.seed(), run.digest()));
    System.out.println("zookeeper: " + suite.summary() + "; " + scenario.occurrences());
    assertTrue(suite.failed().isEmpty(), () -> suite.firstFailure(scenario));
    for (long seed = 1; seed <= Math.min(seeds, repeatedSeeds); seed++) {
      assertEquals(digests.get(seed), scenario.run(seed).digest(), "two runs of the seed " + seed);
    }
    return suite;
  }

  private void requireOccurrences(Set<Occurrence> missing) {
    missing.removeAll(scenario.occurrences().keySet());
    assertEquals(Set.of(), missing, "situations that never occurred");
  }
}
