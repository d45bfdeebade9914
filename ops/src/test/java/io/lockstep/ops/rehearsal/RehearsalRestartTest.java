package io.lockstep.ops.rehearsal;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The class cache covers a restart only if the rehearsal's node really reads a snapshot. */
class RehearsalRestartTest {
  @Test
  void nodeRestartsFromASnapshot(@TempDir Path directory) throws Exception {
    String metrics = RehearsalRestart.SMALL.run(directory);
    assertTrue(RehearsalRestart.hasSnapshot(metrics), metrics);
  }
}
