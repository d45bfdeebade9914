package io.lockstep.system.harness;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A counter that saw no node would let every run pass. */
@InGroup(Group.VERIFY)
class NodeProcessCounterIT {
  @Test
  void nodeIsRecordedAndAnotherProcessIsNot(@TempDir Path folder) throws Exception {
    Path records =
        Path.of(System.getProperty("tests.records"), "nodes-" + System.getProperty("tests.group"));
    try (Program other = new Program(folder, Path.of("/bin/sleep"), List.of("600"));
        LocalCluster cluster = LocalCluster.started(1, folder)) {
      String node = Long.toString(cluster.nodes.getFirst().pid());

      Program.until(
          "the record of the node",
          () -> Files.exists(records) && Files.readAllLines(records).contains(node));

      assertTrue(other.isAlive());
      assertFalse(Files.readAllLines(records).contains(Long.toString(other.pid())));
    }
  }
}
