package io.lockstep.system.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.conformance.Await;
import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.Pause;
import io.lockstep.system.harness.Recurring;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.jute.Record;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.Create2Response;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetChildrenResponse;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.SetACLRequest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Contract (ZooKeeper's protocol): sessions, reads and the tree when nodes fail. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NodeFaultsIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int FAILOVERS = 3;
  private static final int WRITES_BETWEEN_STEPS = 50;

  private FaultyCluster cluster;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    cluster = FaultyCluster.of(3, directory, 1);
    cluster.prepareEach(TestNodeProcess::withZooKeeper);
    cluster.start();
  }

  @AfterEach
  void repair() throws IOException {
    cluster.healLinks();
    cluster.local.startAll();
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void theLossOfTheLeaderClosesNoOtherConnectionAndRepeatsNoWrite() throws Exception {
    for (int round = 0; round < FAILOVERS; round++) {
      TestNodeProcess leader = cluster.leader();
      List<Writer> writers = new ArrayList<>();
      for (TestNodeProcess node : cluster.local.except(leader)) {
        for (int inFlight : List.of(1, 20)) {
          writers.add(new Writer(node, inFlight));
        }
      }
      try {
        awaitWrites(writers);
        leader.kill9();
        awaitWrites(writers);
        leader.start().awaitReady(PATIENCE);
      } finally {
        assertAll(writers.stream().map(writer -> writer::finish));
      }
    }
    cluster.local.awaitEqualHashes();
  }

  private static void awaitWrites(List<Writer> writers) throws Exception {
    for (Writer writer : writers) {
      int goal = writer.acknowledged.get() + WRITES_BETWEEN_STEPS;
      Await.until("writes", PATIENCE, () -> writer.broken || writer.acknowledged.get() >= goal);
    }
  }

  /** Writes to its ephemeral node without a pause. The version counts the effects. */
  private static final class Writer {
    final AtomicInteger acknowledged = new AtomicInteger();
    volatile boolean broken;
    private final RawSession session;
    private final String path;
    private final int inFlight;
    private final Recurring loop;
    private int sent;

    Writer(TestNodeProcess node, int inFlight) throws IOException {
      this.inFlight = inFlight;
      session = RawSession.open(node.zookeeperPort());
      path = "/writer-" + session.id();
      session.require(Request.create(path, CreateMode.EPHEMERAL));
      loop = Recurring.start(path, _ -> write());
    }

    private void write() throws IOException {
      try {
        for (; sent < acknowledged.get() + inFlight; sent++) {
          session.send(Request.setData(path, dataOf(sent + 1), Request.ANY_VERSION));
        }
        receive();
      } catch (IOException | AssertionError failure) {
        broken = true;
        throw failure;
      }
    }

    private void receive() throws IOException {
      int version = session.receive().body(Stat.class).getVersion();
      assertEquals(acknowledged.incrementAndGet(), version, "the effects of the writes so far");
    }

    void finish() throws Exception {
      try (session) {
        loop.end();
        while (acknowledged.get() < sent) {
          receive();
        }
        GetDataResponse node = read(session, path);
        assertArrayEquals(dataOf(sent), node.getData());
        assertEquals(sent, node.getStat().getVersion());
        assertEquals(session.id(), node.getStat().getEphemeralOwner());
        session.require(Request.of(OpCode.closeSession));
      }
    }
  }

  @Test
  void aFollowerThatLagsShowsEachAcknowledgedWrite() throws Exception {
    TestNodeProcess leader = cluster.leader();
    TestNodeProcess follower = cluster.local.except(leader).getFirst();
    try (RawSession writer = RawSession.open(leader.zookeeperPort());
        RawSession reader = RawSession.open(follower.zookeeperPort())) {
      writer.require(Request.create("/lag", CreateMode.PERSISTENT));
      cluster.delayInto(follower, 30);
      for (int version = 1; version <= 30; version++) {
        writer.require(Request.setData("/lag", dataOf(version), version - 1));
        assertEquals(version, read(reader, "/lag").getStat().getVersion());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aNodeThatIsCutOffServesNoStaleRead(boolean isLeader) throws Exception {
    TestNodeProcess leader = cluster.leader();
    TestNodeProcess alone = isLeader ? leader : cluster.local.except(leader).getFirst();
    List<TestNodeProcess> majority = cluster.local.except(alone);
    String path = "/stale-" + isLeader;
    try (RawSession writer = RawSession.open(majority.getFirst().zookeeperPort());
        RawSession reader = RawSession.open(alone.zookeeperPort())) {
      reader.require(Request.create(path, CreateMode.PERSISTENT));
      assertEquals(0, read(reader, path).getStat().getVersion());
      cluster.split(List.of(alone), majority);
      writer.require(Request.setData(path, dataOf(1), 0));
      reader.send(Request.getData(path, false));
      Pause.ofMillis(1_000); // Time for a wrong answer.
      cluster.healLinks();
      assertEquals(1, reader.receive().body(GetDataResponse.class).getStat().getVersion());
    }
  }

  @Test
  void sessionsAndTheTreeSurviveARestartOfAllNodes() throws Exception {
    try (RawSession before = RawSession.open(cluster.nodes.getFirst().zookeeperPort())) {
      fill(before, "/restart");
      before.require(Request.create("/restart/ephemeral", CreateMode.EPHEMERAL));
      List<List<Record>> tree = dump(before, "/restart");
      for (TestNodeProcess node : cluster.nodes) {
        node.kill9();
      }
      cluster.local.startAll();
      try (RawSession after = before.resume(cluster.nodes.getLast().zookeeperPort())) {
        assertFalse(after.isExpired());
        after.require(Request.auth("digest", "ann:secret"));
        assertEquals(tree, dump(after, "/restart"));
        after.require(Request.of(OpCode.closeSession));
      }
    }
  }

  @Test
  void aRestoreKeepsTheTreeAndEndsTheSessions(@TempDir Path directory) throws Exception {
    Path backup = directory.resolve("backup");
    TestNodeProcess source = cluster.nodes.getFirst();
    try (RawSession old = RawSession.open(source.zookeeperPort());
        LocalCluster restored = LocalCluster.of(1, directory)) {
      fill(old, "/backup");
      old.require(Request.create("/owned", CreateMode.EPHEMERAL));
      List<List<Record>> tree = dump(old, "/backup");
      Http.download(source.uri("/v1/backup"), backup, PATIENCE);
      old.require(Request.create("/backup/later", CreateMode.PERSISTENT));
      TestNodeProcess node = restored.nodes.getFirst();
      node.withZooKeeper();
      Launcher.run(0, "restore", backup.toString(), "--id", "n1", "--data", node.data.toString());
      restored.startAll();
      try (RawSession resumed = old.resume(node.zookeeperPort());
          RawSession fresh = RawSession.open(node.zookeeperPort())) {
        assertTrue(resumed.isExpired());
        assertEquals(Code.NONODE, fresh.call(Request.exists("/owned", false)).error());
        assertEquals(Code.NOAUTH, fresh.call(Request.getData("/backup/secret", false)).error());
        fresh.require(Request.auth("digest", "ann:secret"));
        assertEquals(tree, dump(fresh, "/backup"));
        Create2Response next =
            fresh
                .call(Request.create("/backup/n", CreateMode.PERSISTENT_SEQUENTIAL))
                .body(Create2Response.class);
        assertEquals("/backup/n0000000005", next.getPath());
        assertTrue(next.getStat().getCzxid() > old.lastZxid());
      }
    }
  }

  /** Creates five children of different kinds, and deletes one. */
  private static void fill(RawSession session, String top) throws IOException {
    for (Request request :
        List.of(
            Request.auth("digest", "ann:secret"),
            Request.create(top, CreateMode.PERSISTENT),
            Request.create(top + "/secret", CreateMode.PERSISTENT, dataOf(1), Ids.CREATOR_ALL_ACL),
            Request.create(top + "/n", CreateMode.PERSISTENT_SEQUENTIAL),
            Request.createWithTtl(top + "/ttl", Duration.ofDays(1).toMillis()),
            Request.create(top + "/container", CreateMode.CONTAINER),
            Request.create(top + "/container/child", CreateMode.PERSISTENT),
            Request.create(top + "/deleted", CreateMode.PERSISTENT),
            Request.delete(top + "/deleted"),
            Request.setData(top, null, 0),
            Request.of(OpCode.setACL, new SetACLRequest(top + "/ttl", Ids.READ_ACL_UNSAFE, 0)))) {
      session.require(request);
    }
  }

  /** The data, stat, ACL and children of each node of a subtree. */
  private static List<List<Record>> dump(RawSession session, String path) throws IOException {
    Frame children = session.require(Request.getChildren(path, false));
    List<List<Record>> tree = new ArrayList<>();
    tree.add(children.records());
    tree.add(session.require(Request.getData(path, false)).records());
    tree.add(session.require(Request.of(OpCode.getACL, new GetACLRequest(path))).records());
    for (String name : children.body(GetChildrenResponse.class).getChildren()) {
      tree.addAll(dump(session, path + "/" + name));
    }
    return tree;
  }

  private static GetDataResponse read(RawSession session, String path) throws IOException {
    return session.call(Request.getData(path, false)).body(GetDataResponse.class);
  }

  private static byte[] dataOf(int number) {
    return Integer.toString(number).getBytes(UTF_8);
  }
}
