package io.lockstep.system.server.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A lone node with the environment that systemd gives the main process of a unit. */
class UnitMarkerIT {
  private static final Duration START = Duration.ofSeconds(60);

  @TempDir private Path directory;

  @Test
  void nodeWithoutItsDataFoundsNoSecondClusterButStartsARestoredOne() throws Exception {
    Path disk = Files.createDirectory(directory.resolve("disk"));
    Path backup = directory.resolve("backup");
    try (LocalCluster cluster = LocalCluster.of(1, disk)) {
      TestNodeProcess node = cluster.nodes.getFirst();
      node.start().awaitReady(START);
      Kv.at(node).write("color", "blue");
      Http.download(node.uri("/v1/backup"), backup, START);
      node.kill9();
      // The unit learns the cluster of data that is older than the unit.
      node.release(this::inUnit).start().awaitReady(START);
      node.kill9();

      Files.move(disk, directory.resolve("unmounted"));
      Files.createDirectory(disk);
      assertRefused(node, "Check that its disk is mounted");

      Path other = Files.createDirectory(directory.resolve("other"));
      TestNodeProcess moved = cluster.layOut(node.id, other).alone().release(this::inUnit);
      assertRefused(moved, "Set data=" + node.data + " again");

      Launcher.run(0, "restore", backup.toString(), "--id=" + node.id, "--data=" + moved.data);
      moved.start().awaitReady(START);
      assertEquals("blue", Kv.at(moved).get("color?raw").body());
    }
  }

  private static void assertRefused(TestNodeProcess node, String remedy) throws Exception {
    assertFalse(node.start().awaitReadyOrEnd(START), "it has founded a cluster");
    assertEquals(71, node.awaitExit(START), node::logTail);
    assertTrue(node.logTail().contains(remedy), node::logTail);
    assertTrue(Files.notExists(node.data));
  }

  private ProcessBuilder inUnit(List<String> arguments) throws IOException {
    ProcessBuilder builder = Launcher.command(arguments);
    builder.command().addAll(0, List.of("sh", "-c", "SYSTEMD_EXEC_PID=$$ exec \"$@\"", "systemd"));
    Path state = Files.createDirectories(directory.resolve("units/n1"));
    builder.environment().put("STATE_DIRECTORY", directory.resolve("disk") + ":" + state);
    builder.environment().put("INVOCATION_ID", "1");
    return builder;
  }
}
