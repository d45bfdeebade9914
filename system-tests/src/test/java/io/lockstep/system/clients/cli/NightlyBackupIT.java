package io.lockstep.system.clients.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code examples/nightly-backup.sh} as three hosts would. */
@ExtendWith(LockstepExtension.class)
class NightlyBackupIT {
  @TempDir private Path folder;

  @Test
  void secondHostReplacesAKilledOneAndThirdFindsTheNightDone(LockstepNode node) throws Exception {
    try (Job first = host(node, "exec < pipe; echo started >&2; cat").awaitOutput("started");
        Job second = host(node, "echo second")) {
      first.signal("KILL");
      second.assertStatus(0);
    }
    try (Job third = host(node, "echo third")) {
      third.assertStatus(0);
      assertTrue(third.output().contains("done already"), third.output());
    }
    assertEquals("second", CliRun.of(node.endpoint(), "kv", "get", "jobs/nightly-backup/n1").ok());
  }

  private Job host(LockstepNode node, String work) throws Exception {
    String path = Job.HOME.resolve("bin") + ":" + System.getenv("PATH");
    String script = Job.HOME.resolve("examples/nightly-backup.sh").toString();
    return new Job(
        folder,
        Map.of("LOCKSTEP_ENDPOINTS", node.endpoint(), "PATH", path, "TTL", "6s"),
        List.of(script, "n1", "sh", "-c", work));
  }
}
