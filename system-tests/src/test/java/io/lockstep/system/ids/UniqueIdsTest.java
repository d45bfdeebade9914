package io.lockstep.system.ids;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.lockstep.system.ids.IdRun.Bug;
import io.lockstep.system.ids.IdRun.Kind;
import java.io.IOException;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Contract (Sequences and worker ids): no id repeats, through wrong clocks, pauses, leader changes
 * and repeated restores. {@code -Dids.seeds=N} runs more seeds.
 */
class UniqueIdsTest {
  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("ids.seeds", 16));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void noIdRepeats(long seed) throws IOException {
    IdRun run = new IdRun(seed, Bug.NONE).run();
    assertEquals(Set.of(), run.duplicated);
    run.ids.forEach((kind, ids) -> assertTrue(ids.size() > 1_000, ids.size() + " of " + kind));
  }

  @ParameterizedTest
  @CsvSource({
    "LIMIT_IGNORED, SNOWFLAKE",
    "RESTORE_IGNORES_CLOCK, SEQUENCE",
    "DATABASE_READ_EARLY, BLOCKS"
  })
  void plantedBugRepeatsIds(Bug bug, Kind kind) throws IOException {
    for (long seed : seeds().toArray()) {
      if (new IdRun(seed, bug).run().duplicated.contains(kind)) {
        return;
      }
    }
    fail("no seed finds the bug");
  }
}
