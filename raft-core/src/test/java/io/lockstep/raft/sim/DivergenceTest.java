package io.lockstep.raft.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.sim.check.Violation;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests that replicas detect a diverged member by comparing their states. */
@Execution(ExecutionMode.CONCURRENT)
class DivergenceTest {
  private static final int SEEDS = 60;
  private static final String FOUND = "no replica differs from the majority";

  /**
   * In a run with fewer operations the bug may not occur, or snapshots may skip the few entries at
   * which replicas compare their states.
   */
  private static final int OPERATIONS_MIN = 100;

  @InGroup(Group.SIMULATION)
  @Test
  void aDivergedMemberIsFoundByTheReplicas() {
    int runs = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      RunSettings settings = RunSettings.of(seed);
      if (settings.nodes() >= 3 && !settings.plan().has(Fault.MEMBERSHIP)) {
        RunReport report =
            new RaftScenario().run(settings, RaftBug.ONE_REPLICA_HAS_ITS_OWN_TIME, null);
        Violation found = report.violation();
        if (found != null) {
          assertEquals(FOUND, found.property(), "seed " + seed);
          runs++;
        } else {
          assertTrue(
              report.operations() < OPERATIONS_MIN || !reportsItsState(settings),
              "seed " + seed + " does not show the bug");
        }
      }
    }
    assertTrue(runs > SEEDS / 4, "found in " + runs + " runs");
  }

  /**
   * Repeats a run and returns whether the faulty replica, n2, reported a state at an index that
   * another replica reported too. If it is slow, a snapshot of the leader may replace its wrong
   * state before that, and the others may have restarted since they passed its index.
   */
  private static boolean reportsItsState(RunSettings settings) {
    StringBuilder events = new StringBuilder();
    new RaftScenario().run(settings, RaftBug.ONE_REPLICA_HAS_ITS_OWN_TIME, events);
    return !Collections.disjoint(reportedIndexes(events, "2"), reportedIndexes(events, "[^2]"));
  }

  private static List<String> reportedIndexes(CharSequence events, String nodePattern) {
    return Pattern.compile(" n" + nodePattern + " StateReport .*index=(\\d+)")
        .matcher(events)
        .results()
        .map(report -> report.group(1))
        .toList();
  }
}
