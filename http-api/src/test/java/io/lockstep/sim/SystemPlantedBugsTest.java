package io.lockstep.sim;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.sim.Hunt;
import io.lockstep.raft.sim.RunReport;
import io.lockstep.raft.sim.Scenario;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that the simulator finds each planted bug with its recorded seed. If a code change has
 * altered that run, one of the following seeds must find it. The same seed must pass without the
 * bug.
 */
@InGroup(Group.MODEL)
class SystemPlantedBugsTest {
  private static final int SEEDS_MAX = 200;

  /** The recorded seed usually shows the bug, so a second thread would run the next one in vain. */
  private static final int THREADS = 1;

  /** The runs without a bug, by seed. Many bugs share a seed. */
  private static final Map<Long, RunReport> CORRECT_RUNS = new TreeMap<>();

  private final Scenario scenario = new SystemScenario();

  @ParameterizedTest
  @EnumSource
  void plantedBugIsFound(SystemBug bug) {
    long last = bug.seed() + SEEDS_MAX;
    Hunt hunt = Hunt.of(scenario, bug, bug.seed(), last, THREADS, Hunt.NO_LIMIT);
    System.out.println(hunt);
    RunReport found = hunt.found();
    assertNotNull(found, () -> bug + " is not found from seed " + bug.seed() + " to " + last);
    assertTrue(hunt.violatesRecordedProperty(), () -> hunt + ": " + found.violation());
    RunReport without = CORRECT_RUNS.computeIfAbsent(found.seed(), scenario::run);
    assertTrue(without.passed(), () -> "seed " + found.seed() + ": " + without.violation());
  }
}
