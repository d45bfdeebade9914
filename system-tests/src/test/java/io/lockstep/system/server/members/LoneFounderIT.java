package io.lockstep.system.server.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.ClusterMembers;
import io.lockstep.system.harness.Folders;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.harness.links.JoinProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster begins with one node. Later that node loses its disk, and members change their
 * addresses.
 */
class LoneFounderIT {
  private static final Duration START = Duration.ofSeconds(60);
  private static final Duration ANSWER = Duration.ofSeconds(10);
  private static final List<String> ALL = List.of("n1", "n2", "n3");

  private static LocalCluster cluster;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    cluster = LocalCluster.started(1, directory);
    for (String id : ALL.subList(1, 3)) {
      TestNodeProcess joiner = cluster.joiner(id).start();
      joiner.awaitReady(START);
      cluster.nodes.add(joiner);
    }
    ClusterMembers.awaitVoters(cluster.nodes.getFirst(), ALL);
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  private static int put(TestNodeProcess node, String key) {
    return Http.comeAgain("PUT", node.uri("/v1/kv/" + key), "x", ANSWER).status();
  }

  /** All other members are paused when the founder rejoins. */
  @Test
  void theFounderThatRejoinsUnderItsNameDoesNotLeadAlone() throws Exception {
    TestNodeProcess founder = cluster.nodes.getFirst();
    assertEquals(201, put(founder, "before"));
    founder.kill9();
    Folders.delete(founder.data);
    cluster.nodes.remove(founder);
    ClusterMembers.remove(cluster.nodes, founder.id);
    TestNodeProcess again = cluster.layOut(founder.id, cluster.directory, founder.peerPort);
    try (JoinProxy proxy = JoinProxy.open(() -> cluster.nodes, new TreeMap<>())) {
      proxy.afterNodeAdded(() -> signalOthers("STOP"));
      again.argument("--join", proxy.url()).start();
      Awaitility.await("it answers clients")
          .atMost(START)
          .until(() -> Http.get(again.uri("/metrics"), ANSWER).status() == 200);
      Http.Answer refused =
          Http.send("PUT", again.uri("/v1/kv/lost"), "x", ANSWER, "Request-Timeout", "2s");
      assertEquals(503, refused.status(), again::logTail);
    } finally {
      signalOthers("CONT");
    }
    again.awaitReady(START);
    cluster.nodes.addFirst(again);
    ClusterMembers.awaitVoters(again, ALL);
    assertEquals(200, Http.get(again.uri("/v1/kv/before"), ANSWER).status());
    cluster.awaitEqualHashes();
  }

  /** The founder's options still name it as the only founder, and its disk is not mounted. */
  @Test
  void theFounderWithAnEmptiedDirectoryFoundsNoSecondCluster() throws Exception {
    TestNodeProcess founder = cluster.nodes.getFirst();
    founder.kill9();
    Path kept = Files.move(founder.data, founder.data.resolveSibling("kept"));
    TestNodeProcess emptied = cluster.layOut(founder.id, cluster.directory, founder.peerPort);
    emptied.cluster(founder.id + "=127.0.0.1:" + founder.peerPort);
    int status = emptied.start().awaitExit(START);
    assertTrue(status == 71 || status == 73, emptied::logTail);
    assertTrue(emptied.logTail().contains("--join") || status == 73, emptied::logTail);
    assertFalse(Files.exists(founder.data), "no new directory is in the way of the data");
    Files.move(kept, founder.data);
    founder.start().awaitReady(START);
  }

  @Test
  void aMovedMemberIsFoundAndAnnouncesItsAddress() throws Exception {
    TestNodeProcess before = cluster.nodes.getLast();
    before.kill9();
    TestNodeProcess moved = cluster.layOut(before.id, cluster.directory);
    moved.start().awaitReady(START);
    cluster.nodes.set(cluster.nodes.size() - 1, moved);
    String address = "\"peer\":\"127.0.0.1:" + moved.peerPort + "\"";
    Awaitility.await("the others know " + address)
        .atMost(START)
        .until(
            () -> Http.get(cluster.leader().uri("/v1/cluster"), ANSWER).body().contains(address));
    cluster.awaitEqualHashes();
  }

  private static void signalOthers(String name) {
    for (TestNodeProcess node : cluster.nodes) {
      try {
        node.signal(name);
      } catch (IOException | InterruptedException failed) {
        throw new AssertionError(failed);
      }
    }
  }
}
