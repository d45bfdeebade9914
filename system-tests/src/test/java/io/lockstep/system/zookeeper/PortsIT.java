package io.lockstep.system.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.node.Curl;
import io.lockstep.system.clients.cli.CliRun;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.ProcessCertificates;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.Recurring;
import io.lockstep.system.harness.TestJvmOptions;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.ClientCnxnSocketNetty;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.GetDataResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The further ports and the large requests of three members with TLS. */
@Execution(ExecutionMode.SAME_THREAD) // The tests change the mode.
class PortsIT {
  @TempDir static Path folder;
  @AutoClose private static LocalCluster cluster;
  private static final List<Integer> PLAIN = LocalCluster.freePorts(3);
  private static final List<Integer> HTTP = LocalCluster.freePorts(3);
  private static final int LIMIT = 16 << 20;

  @BeforeAll
  static void start() throws Exception {
    cluster = LocalCluster.of(3, folder).withZooKeeper();
    for (int i = 0; i < 3; i++) {
      TestNodeProcess node = cluster.nodes.get(i);
      Path certificates = folder.resolve("tls-" + node.id);
      ProcessCertificates.issue(certificates, node.id, "127.0.0.1", "localhost");
      node.at("127.0.0.1", certificates)
          .argument("--zookeeper-plain", "127.0.0.1:" + PLAIN.get(i))
          .argument("--client-plain", "127.0.0.1:" + HTTP.get(i))
          .argument("--zookeeper-client-auth", List.of("need", "Want", "none").get(i))
          .argument("--zookeeper-request-max", "16MB")
          .environment(
              "LOCKSTEP_JAVA_OPTS", TestJvmOptions.TEXT.replaceFirst("-Xmx\\S+", "-Xmx1g"));
    }
    cluster.startAll();
    administer("POST", "/v1/cluster/limits", "{\"quota_bytes\":500000000}");
    administer("PUT", "/v1/users/boss", "{\"roles\":[\"root\"],\"password\":\"b\"}");
  }

  @AfterEach
  void turnPermissionsOff() throws Exception {
    mode("off");
  }

  private static void mode(String mode) throws Exception {
    administer("POST", "/v1/auth", "{\"mode\":\"" + mode + "\"}");
  }

  private static void administer(String method, String path, String body) throws Exception {
    String answer = Curl.administrate(cluster.nodes.getFirst().data, method, path, body);
    assertTrue(answer.matches("(?s).* 20\\d"), answer);
  }

  private static CliRun run(String... arguments) {
    return CliRun.of("http://127.0.0.1:" + HTTP.getFirst(), arguments);
  }

  private static Http.Answer etcd(String method, String body) throws Exception {
    return Http.send(
        "POST",
        URI.create("http://127.0.0.1:" + HTTP.getFirst() + "/v3/" + method),
        body,
        Program.BOUND);
  }

  /** A client with only a trust store. */
  private static ZooKeeper withTls(int node) throws IOException {
    ZKClientConfig config = new ZKClientConfig();
    config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
    config.setProperty(
        ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, ClientCnxnSocketNetty.class.getName());
    config.setProperty(
        "zookeeper.ssl.trustStore.location", folder.resolve("tls-n1/ca.crt").toString());
    config.setProperty("zookeeper.ssl.trustStore.type", "PEM");
    return new ZooKeeper(cluster.nodes.get(node).zookeeperAddress(), 40_000, _ -> {}, config);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void trustStoreIsEnoughIfTheOperatorAllowsItAndSessionsShowTheirTransport(int node)
      throws Exception {
    ZooKeeper secure = withTls(node);
    try (RawSession plain = RawSession.open(PLAIN.get(node))) {
      secure.create("/tls" + node, null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
      assertEquals("tls", transportOf(secure.getSessionId()));
      assertEquals("plain", transportOf(plain.id()));
    } finally {
      secure.close();
    }
  }

  private static String transportOf(long session) {
    return run("tree", "sessions", "0x" + Long.toHexString(session), "-o", "json")
        .json()
        .text("transport");
  }

  @ParameterizedTest
  @ValueSource(strings = {"off", "observe", "enforce"})
  void loginReplacesACertificateInEachMode(String mode) throws Exception {
    mode(mode);
    ZooKeeper user = withTls(0);
    ZooKeeper stranger = withTls(0);
    try {
      user.addAuthInfo("digest", "boss:b".getBytes(UTF_8));
      user.create("/" + mode, null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
      assertEquals(
          mode.equals("enforce") ? Code.NOAUTH : Code.CONNECTIONLOSS,
          assertThrows(KeeperException.class, () -> stranger.getData("/" + mode, false, null))
              .code());
    } finally {
      user.close();
      stranger.close();
    }
  }

  @Test
  void rolesApplyAtThePlainPortAndStatusNamesItsWriters() throws Exception {
    assertTrue(
        run("status").ok().matches("(?s).*:" + PLAIN.getFirst() + " +n1 +zookeeper +anyone who.*"));
    mode("enforce");
    try (RawSession session = RawSession.open(PLAIN.getFirst())) {
      Request create = Request.create("/role", CreateMode.PERSISTENT);
      assertEquals(Code.NOAUTH, session.call(create).error());
      session.require(Request.auth("digest", "boss:b"));
      session.require(create);
    }
    assertTrue(
        Curl.administrate(cluster.nodes.getFirst().data, "GET", "/v1/cluster", "")
            .contains("\"writers\":\"users\""));
  }

  @Test
  void etcdsClientsStayAtThePlainPortsAndCannotAdminister() throws Exception {
    String revision = etcd("kv/put", "{\"key\":\"YQ==\"}").json().at("/header/revision").asText();
    assertEquals(200, etcd("kv/compaction", "{\"revision\":" + revision + "}").status());
    for (int port : HTTP) {
      Program.until(
          "the members name their plain ports",
          () ->
              etcd("cluster/member/list", "{}")
                  .json()
                  .toString()
                  .contains("http://127.0.0.1:" + port));
    }
    for (String method :
        List.of(
            "maintenance/snapshot",
            "maintenance/transfer-leadership",
            "auth/user/list",
            "auth/enable")) {
      Http.Answer answer = etcd(method, "{}");
      assertEquals(401, answer.status(), method + ": " + answer);
    }
  }

  @Test
  void largestNodeIsWrittenAtAFollowerAndReturnsAfterItsDeletion() throws Exception {
    TestNodeProcess follower = cluster.except(cluster.leader()).getFirst();
    byte[] data = new byte[LIMIT - 100];
    new SplittableRandom(1).nextBytes(data);
    try (RawSession session = RawSession.open(PLAIN.get(cluster.nodes.indexOf(follower)))) {
      long created =
          session
              .require(Request.create("/large", CreateMode.PERSISTENT, data, Ids.OPEN_ACL_UNSAFE))
              .zxid();
      session.require(Request.delete("/large"));
      run("tree", "revert", "/large", "--to=" + created, "-y", "--timeout=1m").ok();
      assertArrayEquals(
          data,
          session.require(Request.getData("/large", false)).body(GetDataResponse.class).getData());
      run(
              "tree",
              "set",
              "/large",
              "--timeout=1m",
              "--file=" + Files.write(folder.resolve("data"), data))
          .ok();
      Request child =
          Request.create(
              "/large/n", CreateMode.PERSISTENT_SEQUENTIAL, new byte[100], Ids.OPEN_ACL_UNSAFE);
      session.require(Request.ofSteps(OpCode.multi, Collections.nCopies(20_000, child)));
      assertEquals(
          20_000,
          session.require(Request.exists("/large", false)).body(Stat.class).getNumChildren());
      session.sendBytes(ByteBuffer.allocate(Integer.BYTES).putInt(LIMIT + 1).array());
      assertEquals(Optional.empty(), session.receiveUnlessClosed());
    }
    Program.until(
        "the log names the setting", () -> follower.logText().contains("--zookeeper-request-max"));
    cluster.awaitEqualHashes();
  }

  @Test
  void writesInPartsApplyOnceWhileTheLeaderChanges() throws Exception {
    AtomicInteger transfers = new AtomicInteger();
    try (RawSession session = RawSession.open(PLAIN.getFirst())) {
      session.require(Request.create("/parts", CreateMode.PERSISTENT));
      Recurring moves =
          Recurring.start(
              "transfers",
              self -> {
                TestNodeProcess leader = cluster.leader();
                String body = "{\"to\":\"" + cluster.except(leader).getFirst().id + "\"}";
                if (Curl.administrate(leader.data, "POST", "/v1/cluster:transfer-leadership", body)
                    .endsWith(" 200")) {
                  transfers.incrementAndGet();
                }
                self.pause(500);
              });
      try {
        for (int version = 0; transfers.get() < 3; version++) {
          assertTrue(version < 200, "the leader does not change");
          Request write = Request.setData("/parts", new byte[3 << 20], Request.ANY_VERSION);
          assertEquals(version + 1, session.require(write).body(Stat.class).getVersion());
        }
      } finally {
        moves.end();
      }
    }
    cluster.awaitEqualHashes();
  }

  @Test
  void largeNodeIsImported(@TempDir Path files) throws Exception {
    try (ZooKeeperProcess real = new ZooKeeperProcess(files, "-Djute.maxbuffer=10485760");
        RawSession writer = RawSession.open(real.port)) {
      writer.require(
          Request.create(
              "/pulsar", CreateMode.PERSISTENT, new byte[10_000_000], Ids.OPEN_ACL_UNSAFE));
      run(
              "import-zookeeper",
              real.address() + "/pulsar",
              "--timeout=1m",
              "--socket",
              cluster.nodes.getFirst().data.resolve("admin.sock").toString())
          .ok();
    }
    try (RawSession session = RawSession.open(PLAIN.getLast())) {
      assertEquals(
          10_000_000,
          session.require(Request.exists("/pulsar", false)).body(Stat.class).getDataLength());
    }
  }

  @Test
  void monitorsFindTheDateTheUptimeAndTheOpenFiles() throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), PLAIN.getFirst())) {
      socket.getOutputStream().write("mntr".getBytes(UTF_8));
      String figures = new String(socket.getInputStream().readAllBytes(), UTF_8);
      for (String line :
          List.of(
              "zk_version\t\\S+, built on 20[\\d-]+ [\\d:]+ UTC",
              "zk_uptime\t\\d+",
              "zk_open_file_descriptor_count\t\\d+",
              "zk_max_file_descriptor_count\t\\d+")) {
        assertTrue(figures.lines().anyMatch(one -> one.matches(line)), figures);
      }
    }
  }
}
