package io.lockstep.system.server.lifecycle;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestJvmOptions;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A library that is still initializing fails when the JVM begins to exit. Its stack trace must not
 * hide why the node ended.
 */
@InGroup(Group.FAULTS)
class ExitOutputIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir Path directory;

  @Test
  void refusedStartEndsWithItsCauseAlthoughAThreadFails() throws Exception {
    try (LocalCluster cluster = LocalCluster.of(1, directory)) {
      TestNodeProcess node = withFailingThread(cluster);
      try (var _ = new ServerSocket(node.clientPort, 1, InetAddress.getLoopbackAddress())) {
        assertEquals(72, node.start().awaitExit(TIMEOUT), node::logTail);
      }
      String last = outputAfterFailure(node).lines().toList().getLast();
      assertTrue(last.startsWith("lockstep: cannot listen for clients"), node::logTail);
    }
  }

  @Test
  void signalDuringTheStartPrintsNoStackTrace() throws Exception {
    try (LocalCluster cluster = LocalCluster.of(3, directory)) {
      TestNodeProcess node = withFailingThread(cluster).start();
      await().atMost(TIMEOUT).until(() -> node.logText().contains("waits for all of"));
      node.signal("TERM");
      assertEquals(143, node.awaitExit(TIMEOUT), node::logTail);
      assertFalse(outputAfterFailure(node).contains(FailingThreadAgent.MESSAGE), node::logTail);
    }
  }

  @Test
  void readyNodePrintsAFailureDuringItsExit() throws Exception {
    try (LocalCluster cluster = LocalCluster.of(1, directory)) {
      TestNodeProcess node = withFailingThread(cluster).start();
      await().atMost(TIMEOUT).until(() -> node.logText().contains("is ready"));
      node.signal("TERM");
      assertEquals(143, node.awaitExit(TIMEOUT), node::logTail);
      assertTrue(outputAfterFailure(node).contains(FailingThreadAgent.MESSAGE), node::logTail);
    }
  }

  private TestNodeProcess withFailingThread(LocalCluster cluster) throws IOException {
    return cluster
        .nodes
        .getFirst()
        .environment(
            "LOCKSTEP_JAVA_OPTS",
            TestJvmOptions.ASSERTIONS
                + " "
                + FailingThreadAgent.option(directory.resolve("failed")));
  }

  private String outputAfterFailure(TestNodeProcess node) throws IOException {
    assertTrue(Files.exists(directory.resolve("failed")), "the agent's thread ran");
    return node.logText();
  }
}
