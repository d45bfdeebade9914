package io.lockstep.raft.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests that lease reads are safe within the allowed clock drift, and not beyond it. */
@Execution(ExecutionMode.CONCURRENT)
class LeaseSimulationTest {
  private static final long SEEDS = Long.getLong("sim.lease.seeds", 30);
  private static final int THREADS = 2;

  /**
   * A seed that showed a stale read. Later ones are tried too, because code changes can change the
   * run of a seed.
   */
  private static final long WRONG_DRIFT_SEED = 131;

  private static final int WRONG_DRIFT_SEEDS_MAX = 500;

  @InGroup(Group.MODEL)
  @Test
  void withinTheBoundNoReadIsStale() {
    LeaseScenario scenario = LeaseScenario.withinTheBound();
    SimSuite suite = SimSuite.of(scenario, 1, SEEDS, THREADS, r -> {});
    System.out.println("leases: " + suite.summary() + "; " + scenario.reads() + " reads by lease");
    assertTrue(suite.failed().isEmpty(), () -> suite.firstFailure(scenario));
    assertTrue(scenario.reads() > 100 * SEEDS, "reads by lease: " + scenario.reads());
  }

  @Test
  void beyondTheBoundAStaleReadIsFound() {
    RunReport found = beyondTheBound();
    System.out.println("clocks beyond the bound: seed " + found.seed() + ", " + found.violation());
    assertTrue(LeaseCommand.isStale(found), "" + found.violation());
  }

  /** Returns the first run that fails. */
  private static RunReport beyondTheBound() {
    LeaseScenario scenario = LeaseScenario.beyondTheBound();
    RunReport found = null;
    long end = WRONG_DRIFT_SEED + WRONG_DRIFT_SEEDS_MAX;
    for (long seed = WRONG_DRIFT_SEED; seed < end && found == null; seed++) {
      found = failed(scenario.run(seed));
    }
    assertNotNull(found, "no stale read in " + WRONG_DRIFT_SEEDS_MAX + " seeds");
    return found;
  }

  private static @Nullable RunReport failed(RunReport report) {
    return report.passed() ? null : report;
  }

  /** Without a stale read beyond the bound, the runs within the bound prove nothing. */
  @InGroup(Group.SIMULATION)
  @Test
  void theCommandFailsWithoutAStaleReadBeyondTheBound() {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(output, true, StandardCharsets.UTF_8);
    assertEquals(
        1, new LeaseCommand(1, out).run(1, 1), () -> output.toString(StandardCharsets.UTF_8));
    assertEquals(0, new LeaseCommand(1, out).run(beyondTheBound().seed(), 1));
  }
}
