package io.lockstep.system.zookeeper;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.clients.cli.CliRun;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Nodes with the default heap and quota keep znodes whose arrays would waste half of their regions.
 */
@Isolated
class LargeZnodesIT {
  private static final int NODES = 150;
  private static final byte[] DATA = new byte[2_200_000];

  @Test
  @Timeout(900)
  void memberWithAFullStateCatchesUpFromASnapshotDuringWritesInParts(@TempDir Path folder)
      throws Exception {
    try (LocalCluster cluster = LocalCluster.of(3, folder).withZooKeeper()) {
      cluster.nodes.forEach(LargeZnodesIT::configure);
      cluster.startAll();
      TestNodeProcess leader = cluster.leader();
      TestNodeProcess laggard = cluster.except(leader).getFirst();
      write(leader, 0, NODES + 60);
      cluster.awaitEqualHashes();
      laggard.kill9();
      int written = write(leader, NODES + 60, 2 * NODES);

      laggard.start();
      while (!laggard.logText().contains("installed a snapshot")) {
        assertTrue(laggard.alive() && written < 10 * NODES, laggard::logTail);
        written = write(leader, written, 5);
      }

      cluster.awaitEqualHashes();
      assertRead(laggard);
    }
  }

  private static TestNodeProcess configure(TestNodeProcess node) {
    return node.argument("--zookeeper-request-max", "16MB")
        .environment("LOCKSTEP_JAVA_OPTS", "-Xms1g -Xmx1g");
  }

  /** Creates the nodes, and then overwrites them in turn. Returns the number of the next write. */
  private static int write(TestNodeProcess node, int first, int count) throws IOException {
    try (RawSession session = RawSession.open(node.zookeeperPort())) {
      for (int i = first; i < first + count; i++) {
        String path = "/n" + i % NODES;
        session.require(
            i < NODES
                ? Request.create(path, CreateMode.PERSISTENT, DATA, Ids.OPEN_ACL_UNSAFE)
                : Request.setData(path, DATA, Request.ANY_VERSION));
      }
    }
    return first + count;
  }

  private static void assertRead(TestNodeProcess node) throws Exception {
    CliRun.of(node.uri("").toString(), "tree", "show", "/n" + (NODES - 1)).ok();
  }
}
