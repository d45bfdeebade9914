package io.lockstep.system.server.overload;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.conformance.Await;
import io.lockstep.frontend.fixture.RawHttp2Client;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Connection;
import io.lockstep.system.harness.Figures;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.ProcessCertificates;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** More clients connect than the node has file descriptors. */
class SocketCrowdIT {
  private static final int OPEN_FILES_MAX = 1_024;
  private static final int CROWD = 1_500;

  /** More values than a segment of the log has room for. */
  private static final int VALUES = 28;

  enum Port {
    HTTP_WITH_TLS,
    HTTP,
    ZOOKEEPER_WITH_TLS,
    ZOOKEEPER,
    ADMIN_SOCKET
  }

  private static LocalCluster cluster;
  private static TestNodeProcess node;
  private static int plainPort;
  private static int plainZooKeeperPort;

  private final List<AutoCloseable> open = new ArrayList<>();

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    cluster = LocalCluster.of(1, folder);
    node = cluster.nodes.getFirst();
    List<Integer> ports = LocalCluster.freePorts(2);
    plainPort = ports.getFirst();
    plainZooKeeperPort = ports.getLast();
    ProcessCertificates.issue(folder.resolve("tls"), node.id, "127.0.0.1", "localhost");
    node.at("127.0.0.1", folder.resolve("tls"))
        .withZooKeeper()
        .argument("--client-plain", "127.0.0.1:" + plainPort)
        .argument("--zookeeper-plain", "127.0.0.1:" + plainZooKeeperPort)
        .openFilesAtMost(OPEN_FILES_MAX);
    cluster.startAll();
  }

  @AfterEach
  void leave() throws Exception {
    for (AutoCloseable each : open) {
      each.close();
    }
    Await.until("the end of the crowd", Program.BOUND, () -> openFiles() < OPEN_FILES_MAX / 4);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @EnumSource
  void silentCrowdLeavesDescriptorsForTheLogProbesAndAdministrators(Port port) throws Exception {
    Connection writer = establish();

    gather(port);

    byte[] value = new byte[512 << 10];
    for (int i = 0; i < VALUES; i++) {
      writer.send("PUT", "/v1/kv/" + port + "/" + i, value);
      assertEquals(201, writer.answer(false).status());
    }
    assertEquals(200, secure().get("/livez").status());
    assertEquals(200, new RawHttpClient(plainPort).get("/readyz").status());
    assertTrue(Figures.atSocket(node).value("lockstep_http_connections") >= 1);
    assertFalse(node.logText().contains("Too many open files"), node.logTail());
  }

  @Test
  void clientAboveTheLoweredLimitGets429() throws Exception {
    int status = 200;
    for (int i = 0; i < OPEN_FILES_MAX && status == 200; i++) {
      Connection client = new RawHttpClient(plainPort).connect();
      open.add(client);
      client.send("GET", "/", new byte[0]);
      status = client.answer(false).status();
    }
    assertEquals(429, status);
    assertTrue(open.size() > OPEN_FILES_MAX / 8, open.size() + " clients");
  }

  @Test
  void streamsOfOneSocketAreNotLimitedByDescriptors() throws Exception {
    RawHttp2Client client = new RawHttp2Client(plainPort);
    open.add(client);
    for (int i = 0; i < OPEN_FILES_MAX; i++) {
      assertEquals(200, client.request("GET", "/v1/watch/a", "Accept: text/event-stream").status());
    }
  }

  private Connection establish() throws IOException {
    Connection writer = secure().connect();
    open.add(writer);
    writer.send("PUT", "/v1/kv/first", "x".getBytes(UTF_8));
    assertEquals(2, writer.answer(false).status() / 100);
    return writer;
  }

  /** The queue of a port has room for 1,024 connections, so the node must take the others. */
  private void gather(Port port) throws IOException {
    SocketAddress address =
        switch (port) {
          case HTTP_WITH_TLS -> loopback(node.clientPort);
          case HTTP -> loopback(plainPort);
          case ZOOKEEPER_WITH_TLS -> loopback(node.zookeeperPort());
          case ZOOKEEPER -> loopback(plainZooKeeperPort);
          case ADMIN_SOCKET -> UnixDomainSocketAddress.of(node.data.resolve("admin.sock"));
        };
    for (int i = 0; i < CROWD; i++) {
      open.add(SocketChannel.open(address));
    }
  }

  private static SocketAddress loopback(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  private static RawHttpClient secure() {
    return new RawHttpClient(node.clientPort, ProcessCertificates.context().getSocketFactory());
  }

  private static int openFiles() {
    return new File("/proc/" + node.pid() + "/fd").list().length;
  }
}
