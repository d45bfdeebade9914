package io.lockstep.system.clients.shards;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The checker of {@link MixedWorkersIT} finds each kind of violation. */
class WorkLogTest {
  @ParameterizedTest
  @CsvSource({
    "a later owner, 2.01 7 6 b start, 0",
    "a handover within one tick, 2.00 7 6 b start, 0",
    "a restart of the task, 3.00 7 5 a start, 0",
    "another shard, 1.50 8 6 b start, 0",
    "an overlap, 1.99 7 6 b start, 1",
    "an overlap in one worker, 1.50 7 6 a start, 1",
    "a falling token, 3.00 7 4 b start, 1",
    "a token of two workers, 3.00 7 5 b start, 1"
  })
  void stepBesideAGrantIsJudgedByItsTimeAndToken(String name, String line, int violations) {
    WorkLog log = WorkLog.parse(line + "\n1.00 7 5 a start\n2.00 7 5 a stop\n");
    assertEquals(violations, log.violations().size(), name);
  }
}
