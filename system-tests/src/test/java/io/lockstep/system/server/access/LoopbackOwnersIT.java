package io.lockstep.system.server.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.raft.peer.Ports;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.harness.Tools;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** At loopback, a node trusts only the programs of root and of its own user. */
class LoopbackOwnersIT {
  private static final Duration START = Duration.ofSeconds(60);
  private static final int CONNECTIONS = 30_000;
  private static final List<String> ROOT = List.of();
  private static final List<String> NOBODY = user(65_534);
  private static final List<String> NODE_USER = user(54_321);

  /** Runs a command in which {@code socket(AF_NETLINK, ...)} fails, as in some sandboxes. */
  private static final String WITHOUT_NETLINK =
      """
      import ctypes, os, struct, sys
      LOAD, IF_EQUAL, RETURN = 0x20, 0x15, 0x06
      SOCKET, AF_NETLINK, EAFNOSUPPORT, ALLOW = 41, 16, 0x50061, 0x7fff0000
      steps = [(LOAD, 0, 0, 0), (IF_EQUAL, 0, 3, SOCKET), (LOAD, 0, 0, 16),
               (IF_EQUAL, 0, 1, AF_NETLINK), (RETURN, 0, 0, EAFNOSUPPORT), (RETURN, 0, 0, ALLOW)]
      code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *s) for s in steps))
      PR_SET_SECCOMP, FILTER = 22, 2
      program = struct.pack("HP", len(steps), ctypes.addressof(code))
      assert ctypes.CDLL(None).prctl(PR_SET_SECCOMP, FILTER, program) == 0
      os.execvp(sys.argv[1], sys.argv[1:])
      """;

  private final List<Process> proxies = new ArrayList<>();
  @TempDir private Path folder;

  @BeforeEach
  void openFolder() throws IOException {
    Tools.requireRoot();
    Tools.require("setpriv", "util-linux");
    Tools.require("curl", "curl");
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxrwxrwx"));
  }

  @AfterEach
  void stopProxies() {
    for (Process proxy : proxies) {
      proxy.destroy();
      proxy.onExit().join();
    }
  }

  @Test
  void otherUserIsAnonymousAndLearnsWhatToDo() throws Exception {
    try (LocalCluster cluster = LocalCluster.of(1, folder)) {
      TestNodeProcess node = under(NODE_USER, cluster.nodes.getFirst()).start();
      node.awaitReady(START);

      assertStatus(201, put(NODE_USER, node.clientPort));
      assertStatus(200, put(ROOT, node.clientPort));
      assertRefused("sudo", put(NOBODY, node.clientPort));

      String socket = node.data.resolve("admin.sock").toString();
      String user = "http://localhost/v1/users/ann";
      assertStatus(201, curl(ROOT, "--unix-socket", socket, "-d", "{\"roles\":[]}", user));
      assertRefused("sudo", put(NOBODY, node.clientPort));
      assertStatus(200, put(NODE_USER, node.clientPort));
    }
  }

  @Test
  void clientsOfNginxWithABareProxyPassAreAnonymous() throws Exception {
    Tools.require("nginx", "nginx-light");
    try (LocalCluster cluster = LocalCluster.started(1, folder)) {
      int port = LocalCluster.freePorts(1).getFirst();
      String settings =
          """
          daemon off; user nobody nogroup; pid %1$s/nginx.pid; events {}
          http { access_log off;
            server { listen 127.0.0.1:%2$s; location / { proxy_pass http://127.0.0.1:%3$s; } } }
          """
              .formatted(folder, port, cluster.nodes.getFirst().clientPort);
      startProxy(settings, "/usr/sbin/nginx", "-e", "stderr", "-c");
      await().atMost(START).until(() -> !put(ROOT, port).endsWith("000"));

      assertRefused("trusts only root and its own user", put(ROOT, port));
    }
  }

  @Test
  void zooKeeperClientOfAnotherUserIsAnonymous() throws Exception {
    Tools.require("haproxy", "haproxy");
    try (LocalCluster cluster = LocalCluster.of(1, folder).withZooKeeper()) {
      cluster.startAll();
      String direct = cluster.zookeeperConnectString();
      String proxied = "127.0.0.1:" + LocalCluster.freePorts(1).getFirst();
      String settings =
          """
          global
            user nobody
          listen tree
            timeout client 1m
            timeout server 1m
            timeout connect 1m
            bind %s
            server n1 %s
          """
              .formatted(proxied, direct);
      startProxy(settings, "/usr/sbin/haproxy", "-db", "-f");

      assertEquals("/a", create(direct, "/a"));
      assertThrows(KeeperException.NoAuthException.class, () -> create(proxied, "/b"));
    }
  }

  @Test
  void memberRefusesThePortOfAnotherUser() throws Exception {
    try (LocalCluster cluster = LocalCluster.of(3, folder)) {
      TestNodeProcess first = under(NODE_USER, cluster.nodes.getFirst()).start();
      TestNodeProcess second = under(NOBODY, cluster.nodes.getLast()).start();

      for (TestNodeProcess node : List.of(first, second)) {
        await().atMost(START).until(() -> node.logText().contains("run as different users"));
      }
    }
  }

  @Test
  void nodeWithoutNetlinkTrustsNobodyUnlessItIsTold() throws Exception {
    Tools.require("python3", "python3");
    assumeTrue("amd64".equals(System.getProperty("os.arch")), "needs x86_64");
    try (LocalCluster cluster = LocalCluster.of(1, folder)) {
      List<String> sandbox = List.of("/usr/bin/python3", "-c", WITHOUT_NETLINK);
      TestNodeProcess node = under(sandbox, cluster.nodes.getFirst()).start();
      node.awaitReady(START);
      assertRefused("LOCKSTEP_TRUST_LOCAL_USERS=1", put(ROOT, node.clientPort));

      node.kill9();
      node.environment("LOCKSTEP_TRUST_LOCAL_USERS", "1").start().awaitReady(START);
      assertStatus(201, put(NOBODY, node.clientPort));
    }
  }

  @Test
  void upWithoutNetlinkWorksAndSaysWhomItTrusts() throws Exception {
    Tools.require("python3", "python3");
    assumeTrue("amd64".equals(System.getProperty("os.arch")), "needs x86_64");
    int port = Ports.freeWithPeers(3);
    List<String> arguments =
        List.of(
            "-c",
            WITHOUT_NETLINK,
            Launcher.PATH.toString(),
            "up",
            "--data=up",
            "--base-port=" + port);
    try (Program up = new Program(folder, Path.of("/usr/bin/python3"), arguments)) {
      up.awaitOutput("Each user of this machine is trusted");
      assertStatus(201, put(ROOT, port));
      up.stop().awaitStatus();
    }
  }

  @Test
  void nodeOfATestKitWorksWithoutNetlink() throws Exception {
    Tools.require("python3", "python3");
    assumeTrue("amd64".equals(System.getProperty("os.arch")), "needs x86_64");
    try (LocalCluster cluster = LocalCluster.of(1, folder);
        ServerSocket kit = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      List<String> sandbox = List.of("/usr/bin/python3", "-c", WITHOUT_NETLINK);
      TestNodeProcess node = under(sandbox, cluster.nodes.getFirst());
      node.environment("LOCKSTEP_TEST_CONTROL", Integer.toString(kit.getLocalPort()));
      node.start().awaitReady(START);
      assertStatus(201, put(ROOT, node.clientPort));
    }
  }

  @Test
  @InGroup(Group.LIMITS)
  void eachOfThirtyThousandConnectionsIsTrusted() throws Exception {
    try (LocalCluster cluster = LocalCluster.started(1, folder)) {
      RawHttpClient http = new RawHttpClient(cluster.nodes.getFirst().clientPort);
      assertEquals(201, http.put("/v1/kv/a", "1").status());
      long trusted = 0;
      for (int i = 0; i < CONNECTIONS; i++) {
        trusted += http.get("/v1/kv/a?consistency=stale").status() == 200 ? 1 : 0;
      }
      assertEquals(CONNECTIONS, trusted);
    }
  }

  private static List<String> user(int id) {
    return List.of("setpriv", "--reuid=" + id, "--regid=" + id, "--clear-groups");
  }

  private static TestNodeProcess under(List<String> wrapper, TestNodeProcess node)
      throws Exception {
    List<String> probe = new ArrayList<>(wrapper);
    probe.addAll(List.of("test", "-x", Launcher.command(List.of()).command().getFirst()));
    assumeTrue(Tools.run(probe.toArray(String[]::new)) == 0, "needs a checkout that all can read");
    return node.release(arguments -> {
      ProcessBuilder builder = Launcher.command(arguments);
      builder.command().addAll(0, wrapper);
      return builder;
    });
  }

  /** The path of the settings becomes the last argument. */
  private void startProxy(String settings, String... command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.command().add(Files.writeString(folder.resolve("proxy.conf"), settings).toString());
    proxies.add(builder.redirectOutput(folder.resolve("proxy.log").toFile()).start());
  }

  private static String create(String address, String path) throws Exception {
    ZooKeeper client = new ZooKeeper(address, (int) START.toMillis(), _ -> {});
    try {
      await().atMost(START).until(() -> client.getState().isConnected());
      return client.create(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    } finally {
      client.close();
    }
  }

  private static String put(List<String> user, int port) throws Exception {
    return curl(user, "-d", "blue", "http://127.0.0.1:" + port + "/v1/kv/color");
  }

  /** Sends a PUT, and returns the body and then the status. */
  private static String curl(List<String> user, String... arguments) throws Exception {
    ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(user));
    builder.command().addAll(List.of("curl", "-qs", "--noproxy", "*", "-XPUT", "-w%{http_code}"));
    builder.command().addAll(List.of(arguments));
    Process process = builder.redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), UTF_8);
    process.waitFor();
    return said;
  }

  private static void assertStatus(int status, String response) {
    assertTrue(response.endsWith(Integer.toString(status)), response);
  }

  private static void assertRefused(String remedy, String response) {
    assertStatus(401, response);
    assertTrue(response.contains(remedy), response);
  }
}
