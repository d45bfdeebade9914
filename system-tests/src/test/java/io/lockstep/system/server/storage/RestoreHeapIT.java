package io.lockstep.system.server.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restore or a recovery whose heap is too small names the heap to set. */
class RestoreHeapIT {
  @TempDir private Path directory;

  @Test
  void commandWithTooSmallAHeapNamesTheRemedyAndLeavesNoDirectory() throws Exception {
    Path backup = directory.resolve("backup");
    Path target = directory.resolve("new");
    try (LocalCluster old = LocalCluster.of(1, Files.createDirectory(directory.resolve("old")))) {
      old.startAll();
      TestNodeProcess node = old.leader();
      for (int key = 0; key < 100; key++) {
        Kv.at(node).write("k" + key, "x".repeat(500_000));
      }
      Http.download(node.uri("/v1/backup"), backup, Duration.ofMinutes(1));
      node.kill9();

      failsWithASmallHeap("restore", backup, target);
      failsWithASmallHeap("recover", node.data, target);
      Launcher.run(0, "restore", backup.toString(), "--id=n1", "--data=" + target);
    }
  }

  private static void failsWithASmallHeap(String name, Path source, Path target) throws Exception {
    ProcessBuilder command =
        Launcher.command(List.of(name, source.toString(), "--id=n1", "--data=" + target));
    command.environment().put("LOCKSTEP_JAVA_OPTS", "-Xmx40m");
    Process process = command.start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(3, process.waitFor(), said);
    assertTrue(said.matches("(?s).*heap of 40 MiB.*LOCKSTEP_HEAP=\\d{4,}m.*"), said);
    assertFalse(Files.exists(target));
  }
}
