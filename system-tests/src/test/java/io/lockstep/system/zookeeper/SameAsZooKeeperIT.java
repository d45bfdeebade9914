package io.lockstep.system.zookeeper;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.Pause;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.zookeeper.ComparedServers.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.Create2Response;
import org.apache.zookeeper.proto.CreateResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Lockstep answers random requests as Apache ZooKeeper does. The property {@code zookeeper.seeds}
 * chooses the seeds, such as {@code 7..7}.
 */
class SameAsZooKeeperIT {
  private static final String SEEDS = System.getProperty("zookeeper.seeds", "1..10");
  private static final int ROUNDS = 300;
  private static final int SESSIONS = 3;
  private static final String EXPECTED =
      """
      create create2 createContainer createTTL delete exists getData setData getACL setACL
      getChildren getChildren2 sync ping check multi multiRead checkWatches removeWatches auth
      setWatches setWatches2 addWatch getEphemerals getAllChildrenNumber whoAmI closeSession
      BADARGUMENTS NONODE NOAUTH BADVERSION NOCHILDRENFOREPHEMERALS NODEEXISTS NOTEMPTY INVALIDACL
      AUTHFAILED NOWATCHER UNIMPLEMENTED RUNTIMEINCONSISTENCY
      NodeCreated NodeDeleted NodeDataChanged NodeChildrenChanged
      """;

  @Test
  void randomRequestsGetTheSameRepliesAndEvents(@TempDir Path directory) throws Exception {
    try (RealZooKeeper real = RealZooKeeper.start(directory.resolve("real"));
        LocalCluster cluster = LocalCluster.of(1, directory)) {
      TestNodeProcess node = cluster.nodes.getFirst();
      node.withZooKeeper();
      cluster.startAll();
      ComparedServers servers = new ComparedServers(real.port(), node.zookeeperPort());
      String[] range = SEEDS.split("\\.\\.", -1);
      assertAll(
          LongStream.rangeClosed(Long.parseLong(range[0]), Long.parseLong(range[1]))
              .mapToObj(seed -> () -> compare(servers, seed)));
      List<String> missing =
          Stream.of(EXPECTED.split("\\s+")).filter(name -> !servers.seen().contains(name)).toList();
      assertEquals(List.of(), missing, "the seeds " + SEEDS + " have not produced these");
      compareDueNodes(servers, real);
    }
  }

  private static void compare(ComparedServers servers, long seed) throws Exception {
    try {
      new Run(servers, seed).play();
      servers.takeTranscript();
    } catch (AssertionError | IOException failed) {
      String requests = String.join("\n", servers.takeTranscript());
      System.out.println("Seed " + seed + ":\n" + requests + "\nDifference: " + failed);
      throw new AssertionError("seed " + seed + " differs; the output has its requests", failed);
    }
  }

  private static void compareDueNodes(ComparedServers servers, RealZooKeeper real)
      throws Exception {
    Session session = servers.new Session();
    session.exchange(
        Request.create("/due", CreateMode.PERSISTENT),
        Request.create("/due/unused", CreateMode.CONTAINER),
        Request.create("/due/emptied", CreateMode.CONTAINER),
        Request.create("/due/emptied/child", CreateMode.PERSISTENT),
        Request.addWatch("/due", AddWatchMode.PERSISTENT_RECURSIVE),
        Request.addWatch("/due", AddWatchMode.PERSISTENT));
    for (Request last :
        List.of(Request.delete("/due/emptied/child"), Request.createWithTtl("/due/brief", 1))) {
      session.exchange(last);
      Pause.ofMillis(5); // The TTL passes.
      real.deleteDueNodes();
      session.awaitEvents(2);
      session.exchange(Request.getData("/due", false), Request.getChildren("/due", false));
    }
    session.disconnect();
  }

  /** The requests of one seed, with sessions and a subtree of their own. */
  private static final class Run {
    private final ComparedServers servers;
    private final Random random;
    private final String top;
    private final RandomRequests requests;
    private final List<Session> connected = new ArrayList<>();

    Run(ComparedServers servers, long seed) throws NoSuchAlgorithmException {
      this.servers = servers;
      random = new Random(seed);
      top = "/seed" + seed;
      requests = new RandomRequests(random, top);
    }

    void play() throws IOException {
      while (connected.size() < SESSIONS) {
        connect(servers.new Session());
      }
      connected.getFirst().exchange(Request.create(top, CreateMode.PERSISTENT));
      for (int round = 0; round < ROUNDS; round++) {
        Session session = anySession();
        switch (random.nextInt(50)) {
          case 0 -> {
            close(session);
            connect(servers.new Session());
          }
          case 1, 2 -> reconnect(session);
          case 3 -> session.exchange(requests.auth());
          case 4 -> session.exchange(Request.of(OpCode.ping));
          default -> sendSome(session);
        }
      }
      while (!connected.isEmpty()) {
        close(connected.getFirst());
      }
    }

    private Session anySession() {
      return connected.get(random.nextInt(connected.size()));
    }

    private void connect(Session session) throws IOException {
      for (Request auth : requests.some(2, requests::auth)) {
        session.exchange(auth);
      }
      connected.add(session);
    }

    private void sendSome(Session session) throws IOException {
      for (Frame reply : session.exchange(requests.pipeline())) {
        reply.all(CreateResponse.class).forEach(node -> requests.created(node.getPath()));
        reply.all(Create2Response.class).forEach(node -> requests.created(node.getPath()));
      }
      for (Session each : connected) {
        each.compareEvents();
      }
    }

    private void reconnect(Session session) throws IOException {
      connected.remove(session);
      session.compareEvents();
      if (random.nextInt(3) == 0) {
        session.sendLast(requests.fatal());
      }
      session.disconnect();
      for (int missed = random.nextInt(6); missed > 0; missed--) {
        sendSome(anySession());
      }
      assertTrue(session.resume(), "the session has ended without a close");
      connect(session);
      session.setWatches(requests.setWatches());
    }

    private void close(Session session) throws IOException {
      connected.remove(session);
      session.sendLast(Request.of(OpCode.closeSession));
      for (Session other : connected) {
        other.compareEventsInAnyOrder();
      }
      assertFalse(session.resume(), "a closed session has resumed");
      session.disconnect();
    }
  }
}
