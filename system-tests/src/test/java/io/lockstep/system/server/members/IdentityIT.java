package io.lockstep.system.server.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.Figures;
import io.lockstep.system.harness.Folders;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The identity of a node is its data directory: peers reject a node with an emptied or wrong
 * directory.
 */
class IdentityIT {
  private static final Duration START = Duration.ofSeconds(60);

  /** A data directory of another cluster. */
  private static Path foreign;

  private static LocalCluster cluster;

  @BeforeAll
  public static void start(@TempDir Path directory) throws Exception {
    foreign = Files.createDirectory(directory.resolve("b"));
    try (LocalCluster second = LocalCluster.started(3, foreign)) {
      assertEquals(201, put(second.leader(), "before"));
    }
    cluster = LocalCluster.started(3, Files.createDirectory(directory.resolve("a")));
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  /** Restores the data of stopped nodes after each test. */
  @BeforeEach
  void mend() throws IOException {
    cluster.startAll();
  }

  /** Moves the data of a node away, until {@link #giveBack}. */
  private static Path takeAway(TestNodeProcess node) throws IOException {
    return Files.move(node.data, node.data.resolveSibling(node.id + "-kept"));
  }

  private static void giveBack(TestNodeProcess node, Path kept) throws IOException {
    Folders.delete(node.data);
    Files.move(kept, node.data);
  }

  @Test
  void anEmptiedNodeDoesNotStartAndTheOthersServe() throws Exception {
    TestNodeProcess wiped = cluster.except(cluster.leader()).getFirst();
    wiped.kill9();
    Path kept = takeAway(wiped);
    wiped.start();
    assertEquals(73, wiped.awaitExit(START));
    assertTrue(
        wiped.logTail().contains("must not vote under its old identity"),
        () -> "says why:\n" + wiped.logTail());
    assertEquals(201, put(cluster.leader(), "without-the-wiped"));
    giveBack(wiped, kept);
  }

  @InGroup(Group.FAULTS)
  @Test
  void aNodeOfAnotherClusterIsRejected(@TempDir Path directory) throws Exception {
    // n1 of the second cluster takes the place of n1 of the first one.
    TestNodeProcess stopped = cluster.nodes.getFirst();
    stopped.kill9();
    TestNodeProcess impostor =
        new TestNodeProcess(stopped.id, stopped.clientPort, stopped.peerPort, directory);
    Files.move(foreign.resolve(stopped.id), impostor.data);
    impostor.cluster(stopped.cluster());
    try {
      impostor.start();
      assertEquals(73, impostor.awaitExit(START), impostor::logTail);
      assertTrue(impostor.logTail().contains("foreign-cluster"), impostor::logTail);
      assertEquals(201, put(cluster.leader(), "without-the-impostor"));
    } finally {
      if (impostor.alive()) {
        impostor.kill9();
      }
    }
  }

  @InGroup(Group.FAULTS)
  @Test
  void anInterruptedFirstStartContinuesLater(@TempDir Path directory) throws Exception {
    try (LocalCluster cluster = LocalCluster.of(3, directory)) {
      TestNodeProcess early = cluster.nodes.getFirst().start();
      Awaitility.await("the early node waits for the others")
          .atMost(START)
          .until(() -> early.logText().contains("waits for all of"));
      early.kill9();
      cluster.startAll();
      assertEquals(201, put(cluster.leader(), "after"));
    }
  }

  @InGroup(Group.FAULTS)
  @Test
  void anEmptiedNodeDoesNotStopAHealthyOne() throws Exception {
    for (TestNodeProcess node : cluster.nodes) {
      node.kill9();
    }
    TestNodeProcess healthy = cluster.nodes.get(0).start();
    TestNodeProcess wiped = cluster.nodes.get(2);
    Path kept = takeAway(wiped);
    for (int knock = 0; knock < 3; knock++) {
      assertEquals(73, wiped.start().awaitExit(START), wiped::logTail);
    }
    assertTrue(healthy.alive(), healthy::logTail);
    cluster.nodes.get(1).start().awaitReady(START);
    healthy.awaitReady(START);
    assertEquals(201, put(healthy, "after-the-knocks"));
    giveBack(wiped, kept);
  }

  @InGroup(Group.FAULTS)
  @Test
  void theDenialOfOnePeerDoesNotStopANode() throws Exception {
    assertEquals(201, put(cluster.leader(), "before-the-word"));
    for (TestNodeProcess node : cluster.nodes) {
      node.kill9();
    }
    TestNodeProcess healthy = cluster.nodes.get(0);
    TestNodeProcess mistaken = cluster.nodes.get(1);
    Path kept = takeAway(mistaken);
    Files.move(foreign.resolve(mistaken.id), mistaken.data);
    mistaken.start();
    healthy.start();
    for (TestNodeProcess node : List.of(healthy, mistaken)) {
      awaitRefusals(node, 6);
      assertTrue(node.alive(), node::logTail);
    }
    cluster.nodes.get(2).start().awaitReady(START);
    healthy.awaitReady(START);
    assertEquals(200, put(healthy, "before-the-word"));
    assertEquals(73, mistaken.awaitExit(START), mistaken::logTail);
    assertTrue(
        mistaken.logTail().contains("n1: foreign-cluster, n3: foreign-cluster"), mistaken::logTail);
    giveBack(mistaken, kept);
  }

  /** Waits until {@code node} has rejected {@code count} connections. */
  private static void awaitRefusals(TestNodeProcess node, long count) {
    Awaitility.await(node.id + " has refused " + count)
        .atMost(START)
        .failFast(() -> assertTrue(node.alive(), node::logTail))
        .untilAsserted(() -> assertTrue(Figures.of(node, "lockstep_peer_refused_total") >= count));
  }

  private static int put(TestNodeProcess node, String key) {
    return Http.comeAgain("PUT", node.uri("/v1/kv/" + key), "x", Duration.ofSeconds(10)).status();
  }
}
