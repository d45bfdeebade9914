package io.lockstep.raft.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests the protocol, the driver and the log with many seeds. */
@Execution(ExecutionMode.CONCURRENT)
class RaftSimulationTest {
  private static final long SEEDS = Long.getLong("sim.seeds", 300);
  private static final int FEW_SEEDS = 20;
  private static final int TWICE = 40;
  private static final int THREADS = 2;

  private final Scenario scenario = new RaftScenario();

  @Test
  void firstSeedsBreakNoProperty() {
    run(FEW_SEEDS, 2);
  }

  @InGroup(Group.SIMULATION)
  @Test
  void noSeedBreaksAPropertyAndTheSameSeedGivesTheSameRun() {
    SimSuite suite = run(SEEDS, TWICE);
    for (Fault fault : Fault.values()) {
      assertTrue(suite.faults().of(fault) > 0, "never happened: " + fault);
    }
  }

  private SimSuite run(long seeds, int twice) {
    Map<Long, Long> digests = new ConcurrentHashMap<>();
    SimSuite suite =
        SimSuite.of(scenario, 1, seeds, THREADS, r -> digests.put(r.seed(), r.digest()));
    System.out.println("raft: " + suite.summary());
    assertTrue(suite.failed().isEmpty(), () -> suite.firstFailure(scenario));
    assertTrue(suite.operations() > 100 * seeds, "operations answered: " + suite.operations());
    for (long seed = 1; seed <= Math.min(twice, seeds); seed++) {
      RunReport again = scenario.run(seed);
      assertEquals(digests.get(seed), again.digest(), "seed " + seed + " gave two different runs");
    }
    return suite;
  }
}
