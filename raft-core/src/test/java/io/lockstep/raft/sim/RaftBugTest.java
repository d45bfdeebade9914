package io.lockstep.raft.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that the simulator finds each planted bug. A simulator that never fails proves nothing. */
@Execution(ExecutionMode.CONCURRENT)
class RaftBugTest {
  private static final Path PAGE = Path.of("..", "docs", "internals", "simulator.md");

  /** The recorded seed usually shows the bug, so a second thread would run the next one in vain. */
  private static final int THREADS = 1;

  /**
   * The number of seeds to try, starting at the recorded one. A code change can alter the run of a
   * seed.
   */
  private static final int SEEDS_MAX = 1_500;

  private final Scenario scenario = new RaftScenario();

  @InGroup(Group.MODEL)
  @ParameterizedTest
  @EnumSource
  void aPlantedBugIsFound(RaftBug bug) {
    long last = bug.seed() + SEEDS_MAX;
    Hunt hunt = Hunt.of(scenario, bug, bug.seed(), last, THREADS, Hunt.NO_LIMIT);
    System.out.println(hunt);
    RunReport found = hunt.found();
    assertNotNull(found, () -> bug + " was not found from seed " + bug.seed() + " to " + last);
    assertTrue(
        hunt.violatesRecordedProperty(),
        () -> hunt + ", but the recorded violations are " + bug.breaks());
    RunReport without = scenario.run(found.seed());
    assertTrue(without.passed(), () -> "seed " + found.seed() + ": " + without.violation());
  }

  @Test
  void theDocsListEveryClassOfFault() throws IOException {
    List<String> documented =
        Pattern.compile("(?m)^\\| ([A-Z_]+) \\|")
            .matcher(Files.readString(PAGE))
            .results()
            .map(row -> row.group(1))
            .sorted()
            .toList();
    assertEquals(Arrays.stream(Fault.values()).map(Fault::name).sorted().toList(), documented);
  }
}
