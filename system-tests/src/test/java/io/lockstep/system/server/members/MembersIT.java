package io.lockstep.system.server.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.RaftOptions;
import io.lockstep.system.faults.DiskFaults;
import io.lockstep.system.faults.FaultKind.Fault;
import io.lockstep.system.harness.AckedWriters;
import io.lockstep.system.harness.ClusterMembers;
import io.lockstep.system.harness.Elections;
import io.lockstep.system.harness.Figures;
import io.lockstep.system.harness.Folders;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Adds, removes and replaces members of real clusters. */
class MembersIT {
  private static final Duration START = Duration.ofSeconds(60);
  private static final Duration ANSWER = Duration.ofSeconds(10);

  /** A cluster of three voters, whose ids change between tests. */
  private static LocalCluster shared;

  /** The number in the last node id. */
  private static int names = 3;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    shared = LocalCluster.started(3, directory);
  }

  @AfterAll
  static void stop() {
    if (shared != null) {
      shared.close();
    }
  }

  private static void put(TestNodeProcess node, String key) {
    Http.Answer answer = Http.comeAgain("PUT", node.uri("/v1/kv/" + key), "x", ANSWER);
    assertTrue(answer.status() == 200 || answer.status() == 201, () -> "" + answer);
  }

  /** Kills the leader during a change, and restarts it unless it is removed. */
  private static void crashLeader(LocalCluster cluster, String leaving) throws Exception {
    TestNodeProcess leader = cluster.leader();
    leader.kill9();
    if (!leader.id.equals(leaving)) {
      leader.start();
      leader.awaitReady(START);
    }
  }

  @InGroup(Group.FAULTS)
  @Test
  void fromThreeToFiveToThreeUnderLoadWithLeaderCrashes(@TempDir Path directory) throws Exception {
    try (LocalCluster cluster = LocalCluster.started(3, directory);
        AckedWriters writers = new AckedWriters(cluster, 4, 50)) {
      for (String id : List.of("n4", "n5")) {
        TestNodeProcess joiner = cluster.joiner(id).start();
        if (id.equals("n4")) {
          crashLeader(cluster, "");
        }
        joiner.awaitReady(START);
        cluster.nodes.add(joiner);
      }
      ClusterMembers.awaitVoters(cluster.nodes.getFirst(), List.of("n1", "n2", "n3", "n4", "n5"));
      long before = writers.acknowledged();
      List<TestNodeProcess> gone = List.copyOf(cluster.nodes.subList(0, 2));
      for (TestNodeProcess leaving : gone) {
        Thread removal =
            Thread.ofPlatform().start(() -> ClusterMembers.remove(cluster.nodes, leaving.id));
        if (leaving.equals(gone.getFirst())) {
          crashLeader(cluster, leaving.id);
        }
        removal.join();
        ClusterMembers.remove(cluster.nodes, leaving.id);
        cluster.nodes.remove(leaving);
        if (leaving.alive()) {
          leaving.kill9();
        }
      }
      ClusterMembers.awaitVoters(cluster.nodes.getFirst(), List.of("n3", "n4", "n5"));
      put(cluster.nodes.get(1), "after");
      writers.stop();
      assertTrue(writers.acknowledged() > before + 20, "writes went on: " + writers.acknowledged());
      for (TestNodeProcess node : cluster.nodes) {
        assertEquals(List.of(), writers.violations(node), cluster::logs);
      }
      cluster.awaitEqualHashes();
      restartAllWithStrangersWhereOthersWere(cluster, gone, directory);
    }
  }

  /**
   * The later members find each other without the founders. The last founder, whose {@code
   * --cluster} still lists removed nodes, is not misled by nodes that now use their addresses.
   */
  private static void restartAllWithStrangersWhereOthersWere(
      LocalCluster cluster, List<TestNodeProcess> gone, Path directory) throws Exception {
    for (TestNodeProcess node : cluster.nodes) {
      node.kill9();
    }
    for (TestNodeProcess left : gone) {
      TestNodeProcess stranger = cluster.layOut("x-" + left.id, directory, left.peerPort);
      stranger.cluster(stranger.id + "=127.0.0.1:" + left.peerPort);
      stranger.start().awaitReady(START);
    }
    TestNodeProcess founder = cluster.nodes.getFirst().start();
    Awaitility.await("the founder knows the members")
        .atMost(START)
        .until(() -> ClusterMembers.ids(founder, "voter").equals(List.of("n3", "n4", "n5")));
    cluster.startAll();
    put(cluster.leader(), "later");
  }

  /** Only the log lists the members that joined later, and reading it takes a while. */
  @InGroup(Group.FAULTS)
  @Test
  void afterARestartOfAllNobodyIsTurnedAwayWhileLogsAreRead(@TempDir Path directory)
      throws Exception {
    try (LocalCluster cluster = LocalCluster.of(3, directory)) {
      cluster.nodes.forEach(node -> node.argument("--journal", "file"));
      cluster.startAll();
      TestNodeProcess later = cluster.joiner("n4").argument("--journal", "file").start();
      later.awaitReady(START);
      cluster.nodes.add(later);
      ClusterMembers.awaitVoters(later, ids(cluster));
      for (TestNodeProcess node : cluster.nodes) {
        node.kill9();
      }
      List<Fault> slow = new ArrayList<>();
      for (TestNodeProcess node : cluster.nodes) {
        slow.add(DiskFaults.slowToReadItsLog(node.start(), 2_000_000));
      }
      later.awaitReady(START);
      for (Fault fault : slow) {
        fault.heal();
      }
      put(later, "after-the-restart");
    }
  }

  /** Restores the shared cluster to three members, because a test may have removed one. */
  private static LocalCluster ofThree() throws IOException {
    while (shared.nodes.size() < 3) {
      TestNodeProcess joiner = shared.joiner("n" + ++names).start();
      joiner.awaitReady(START);
      shared.nodes.add(joiner);
    }
    ClusterMembers.awaitVoters(shared.nodes.getFirst(), ids(shared));
    return shared;
  }

  private static List<String> ids(LocalCluster cluster) {
    return cluster.nodes.stream().map(node -> node.id).toList();
  }

  @Test
  void aRemovedNodeThatReturnsDoesNotIncreaseTheTerm() throws Exception {
    LocalCluster cluster = ofThree();
    TestNodeProcess leaving = cluster.except(cluster.leader()).getFirst();
    leaving.signal("STOP");
    ClusterMembers.remove(cluster.nodes, leaving.id);
    TestNodeProcess leader = cluster.leader();
    List<TestNodeProcess> members = cluster.except(leaving);
    try (Elections elections = Elections.watch(members, RaftOptions.LAN)) {
      long refused = refused(leader);
      leaving.signal("CONT");
      Awaitility.await("it asks and is refused")
          .atMost(START)
          .until(() -> refused(leader) > refused);
      leaving.kill9();
      assertEquals(73, leaving.start().awaitExit(START), leaving::logTail);
      assertTrue(leaving.logTail().contains("unknown-node"), leaving::logTail);
      put(leader, "after");
      elections.assertNone(members, "a removed node raises no term");
    }
    cluster.nodes.remove(leaving);
  }

  /** The number of connections that {@code node} has rejected. */
  private static long refused(TestNodeProcess node) {
    return Figures.of(node, "lockstep_peer_refused_total");
  }

  @Test
  void anEmptiedMemberIsRemovedAndAddedAgainWithItsId() throws Exception {
    LocalCluster cluster = ofThree();
    List<String> before = ids(cluster);
    put(cluster.leader(), "before");
    TestNodeProcess wiped = cluster.except(cluster.leader()).getFirst();
    wiped.kill9();
    Folders.delete(wiped.data);
    TestNodeProcess again =
        new TestNodeProcess(wiped.id, wiped.clientPort, wiped.peerPort, cluster.directory);
    again.argument("--join", cluster.except(wiped).getFirst().uri("").toString());
    assertEquals(73, again.start().awaitExit(START), again::logTail);
    assertTrue(again.logTail().contains("already-member"), again::logTail);
    cluster.nodes.remove(wiped);
    ClusterMembers.remove(cluster.nodes, wiped.id);
    Awaitility.await("it is taken in")
        .atMost(START)
        .until(() -> again.start().awaitReadyOrEnd(START));
    cluster.nodes.add(again);
    ClusterMembers.awaitVoters(again, before);
    assertEquals(200, Http.get(again.uri("/v1/kv/before?raw"), ANSWER).status());
  }

  @InGroup(Group.FAULTS)
  @Test
  void anObserverServesReadsAndANewNodeReplacesAVoter() throws Exception {
    LocalCluster cluster = ofThree();
    TestNodeProcess observer = cluster.joiner("o1").argument("--join-as", "observer").start();
    observer.awaitReady(START);
    put(observer, "through-an-observer");
    assertEquals(200, Http.get(observer.uri("/v1/kv/through-an-observer"), ANSWER).status());
    assertEquals(List.of("o1"), ClusterMembers.ids(cluster.leader(), "observer"));
    TestNodeProcess lost = cluster.except(cluster.leader()).getFirst();
    lost.kill9();
    cluster.nodes.remove(lost);
    TestNodeProcess joiner = cluster.joiner("n" + ++names).argument("--replace", lost.id).start();
    joiner.awaitReady(START);
    cluster.nodes.add(joiner);
    ClusterMembers.awaitVoters(joiner, ids(cluster));
    Http.Answer handed =
        Http.send(
            "POST",
            observer.uri("/v1/cluster:transfer-leadership"),
            "{\"to\":\"" + joiner.id + "\"}",
            ANSWER);
    assertEquals(200, handed.status(), handed::body);
    assertEquals(joiner.id, handed.text("leader"));
    ClusterMembers.remove(cluster.nodes, observer.id);
    observer.kill9();
  }
}
