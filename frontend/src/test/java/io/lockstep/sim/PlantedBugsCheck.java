package io.lockstep.sim;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.sim.Hunt;
import io.lockstep.raft.sim.PlantedBug;
import io.lockstep.raft.sim.RunReport;
import io.lockstep.raft.sim.Scenario;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks that the simulator finds each planted bug with its recorded seed. If a code change has
 * altered that run, one of the following seeds must find it. The same seed must pass without the
 * bug.
 */
public final class PlantedBugsCheck {
  private static final int SEEDS_MAX = 200;

  /** The recorded seed usually shows the bug, so a second thread would run the next one in vain. */
  private static final int THREADS = 1;

  /** The runs without a bug, by seed. Many bugs share a seed. */
  private final Map<Long, RunReport> correctRuns = new TreeMap<>();

  private final Scenario scenario;

  public PlantedBugsCheck(Scenario scenario) {
    this.scenario = scenario;
  }

  public void requireFound(PlantedBug bug) {
    long last = bug.seed() + SEEDS_MAX;
    Hunt hunt = Hunt.of(scenario, bug, bug.seed(), last, THREADS, Hunt.NO_LIMIT);
    System.out.println(hunt);
    RunReport found = hunt.found();
    assertNotNull(found, () -> bug + " is not found from seed " + bug.seed() + " to " + last);
    assertTrue(hunt.violatesRecordedProperty(), () -> hunt + ": " + found.violation());
    RunReport without = correctRuns.computeIfAbsent(found.seed(), scenario::run);
    assertTrue(without.passed(), () -> "seed " + found.seed() + ": " + without.violation());
  }
}
