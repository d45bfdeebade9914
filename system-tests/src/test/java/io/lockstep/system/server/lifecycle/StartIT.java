package io.lockstep.system.server.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestJvmOptions;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a node answers and stops before its cluster is formed. */
class StartIT {
  private static final Duration PATIENCE = Duration.ofSeconds(5);
  private static final Duration LONG = Duration.ofSeconds(60);

  @InGroup(Group.FAULTS)
  @Test
  void aStartingNodeIsAliveAndReportsWhatItWaitsFor(@TempDir Path directory) throws Exception {
    try (LocalCluster cluster = LocalCluster.of(3, directory)) {
      TestNodeProcess first = cluster.nodes.getFirst();
      first.start();
      awaitAlive(first);
      String missing = "127.0.0.1:" + cluster.nodes.get(1).peerPort;
      Awaitility.await("the cause")
          .atMost(LONG)
          .until(() -> Http.get(first.uri("/readyz"), PATIENCE).body().contains(missing));
      Http.Answer ready = Http.get(first.uri("/readyz"), PATIENCE);
      assertEquals(503, ready.status());
      assertTrue(ready.body().contains("waits for n2 and n3"), ready.body());
      Http.Answer write = Http.send("PUT", first.uri("/v1/kv/key"), "value", PATIENCE);
      assertEquals(503, write.status(), write.body());
      assertTrue(write.notApplied(), write.body());
      assertTrue(write.text("detail").contains("waits for n2 and n3"), write.body());

      first.signal("TERM");
      assertEquals(143, first.awaitExit(PATIENCE), first::logTail);
      assertFalse(first.logText().contains("Exception"), first::logTail);

      first.start();
      awaitAlive(first);
      CompletableFuture<List<Http.Answer>> answers =
          CompletableFuture.supplyAsync(() -> liveUntilReady(first));
      cluster.startAll();
      for (Http.Answer answer : answers.join()) {
        assertEquals(200, answer.status(), () -> answer.body() + "\n" + first.logTail());
      }

      for (TestNodeProcess other : cluster.except(first)) {
        other.kill9();
      }
      Awaitility.await("the members that are missing")
          .atMost(LONG)
          .until(() ->
              Http.get(first.uri("/readyz"), PATIENCE)
                  .body()
                  .contains("no leader is known; no connection to n2, n3"));

      first.signal("TERM");
      first.awaitExit(PATIENCE);
      first.start();
      Awaitility.await("it has joined its cluster again, and is not ready")
          .atMost(LONG)
          .until(() -> Http.get(first.uri("/metrics"), PATIENCE).status() == 200);
      first.signal("TERM");
      assertEquals(143, first.awaitExit(PATIENCE), first::logTail);
      assertTrue(first.logText().stripTrailing().endsWith("n1 has stopped"), first::logTail);
    }
  }

  /** The JVM's log names each class that it initializes, and the thread that does so. */
  @Test
  void aWaitingNodeInitializesOnlyTheLibrariesThatItNeeds(@TempDir Path directory)
      throws Exception {
    Path log = directory.resolve("initialized");
    try (LocalCluster cluster = LocalCluster.of(3, directory)) {
      TestNodeProcess first = cluster.nodes.getFirst();
      first.environment(
          "LOCKSTEP_JAVA_OPTS", TestJvmOptions.TEXT + " -Xlog:class+init:file=" + log);
      awaitAlive(first.start());
      for (String needed : List.of("LoggerContext", "Epoll", "Wires", "PrometheusMeterRegistry")) {
        Awaitility.await(needed).atMost(LONG).until(() -> !initialized(log, needed).isEmpty());
        String line = initialized(log, needed).getFirst();
        assertFalse(line.contains("\"main\""), line);
      }
      assertEquals(List.of(), initialized(log, "SslUtils"));
      assertEquals(List.of(), initialized(log, "AllocateChunkEvent"));
    }
  }

  private static List<String> initialized(Path log, String simpleName) throws IOException {
    return Files.readAllLines(log).stream()
        .filter(line -> line.contains("Initializing '") && line.contains("/" + simpleName + "'"))
        .toList();
  }

  private static void awaitAlive(TestNodeProcess node) {
    Awaitility.await(node.id + " is alive")
        .atMost(LONG)
        .pollInterval(Duration.ofMillis(25))
        .until(() -> Http.get(node.uri("/livez"), PATIENCE).status() == 200);
  }

  /** Polls {@code /livez}, on a new connection each time, until the node is ready. */
  private static List<Http.Answer> liveUntilReady(TestNodeProcess node) {
    List<Http.Answer> answers = new ArrayList<>();
    while (node.alive() && Http.get(node.uri("/readyz"), PATIENCE).status() != 200) {
      answers.add(Http.get(node.uri("/livez"), PATIENCE));
    }
    return answers;
  }
}
