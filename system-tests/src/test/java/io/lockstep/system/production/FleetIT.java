package io.lockstep.system.production;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.conformance.Await;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Connection;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.ProcessCertificates;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.TestJvmOptions;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * A fleet of holders with TLS, all at the first node. The tests count handshakes, and their only
 * limit of time is a minimum, so a slow machine gives the same verdict.
 */
@Isolated
class FleetIT {
  private static final int HOLDERS = 500;
  private static final int NEWCOMERS = 400;

  private record Holder(String lock, long token, Connection connection) {
    Response renew(Connection through, String... headers) throws IOException {
      return call(through, "POST", lock + ":renew", "{\"token\":" + token + "}", headers);
    }
  }

  private final List<Holder> holders = new ArrayList<>();
  private final List<AutoCloseable> open = new ArrayList<>();
  private LocalCluster cluster;
  private TestNodeProcess first;

  @BeforeEach
  void start(@TempDir Path folder) throws Exception {
    cluster = LocalCluster.of(3, folder);
    open.add(cluster);
    for (TestNodeProcess node : cluster.nodes) {
      Path certificates = folder.resolve("tls-" + node.id);
      ProcessCertificates.issue(certificates, node.id, "127.0.0.1", "localhost");
      // One event loop serves all clients, so their order is known.
      node.at("127.0.0.1", certificates)
          .environment(
              "LOCKSTEP_JAVA_OPTS",
              TestJvmOptions.WITHOUT_ASSERTIONS + " -XX:ActiveProcessorCount=2");
    }
    cluster.startAll();
    first = cluster.nodes.getFirst();
    for (int i = 0; i < HOLDERS; i++) {
      Connection connection = connect(first);
      String lock = "/v1/locks/fleet-" + i;
      Response grant = call(connection, "POST", lock + ":acquire", "{\"ttl\":\"10m\"}");
      holders.add(new Holder(lock, grant.json().get("token").asLong(), connection));
    }
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : open.reversed()) {
      each.close();
    }
  }

  @Test
  void stormWaitsBehindTheHoldersAndCostsNothingForClientsThatHaveGone() throws Exception {
    List<Socket> staying = openSockets();
    List<Socket> leaving = openSockets();
    Connection established = connect(first); // The node accepts it after those sockets.
    long before = metric(established, "lockstep_tls_handshakes_total");
    byte[] hello = clientHello();

    first.signal("STOP"); // So the node finds the whole storm at once.
    for (int i = 0; i < NEWCOMERS; i++) {
      leaving.get(i).getOutputStream().write(hello);
      leaving.get(i).close();
      staying.get(i).getOutputStream().write(hello);
    }
    established.send("GET", "/v1/cluster", new byte[0]);
    first.signal("CONT");

    JsonNode status = established.answer(false).json();
    assertTrue(status.at("/members/0/handshakes_waiting").asInt() > NEWCOMERS / 2, "" + status);
    assertTrue(status.get("warnings").toString().contains("wait for a TLS handshake with n1"));
    for (Socket newcomer : staying) {
      assertEquals(hello[0], newcomer.getInputStream().read(), "a record of the handshake");
    }
    assertEquals(before + NEWCOMERS, metric(established, "lockstep_tls_handshakes_total"));
    assertEquals(NEWCOMERS, metric(established, "lockstep_tls_handshakes_abandoned_total"));
    Await.until(
        "a confirmed state",
        Program.BOUND,
        () -> send(established, "GET", "/v1/locks/fleet-0", "").status() == 200);
    for (Holder holder : holders) {
      holder.renew(holder.connection);
    }
  }

  @Test
  void crowdedNodeAsksOnlyMovableClientsToMoveAndHandsAllOverAtItsStop() throws Exception {
    Holder last = holders.getLast();
    Await.until(
        "the request to move",
        Program.BOUND,
        () -> {
          assertNull(last.renew(last.connection).header("Lockstep-Move"));
          return "n2,n3"
              .equals(
                  last.renew(last.connection, "Lockstep-Movable: true").header("Lockstep-Move"));
        });

    long signalled = System.nanoTime();
    first.signal("TERM");
    assertTrue(last.connection.closedByPeer());
    Duration served = Duration.ofNanos(System.nanoTime() - signalled);
    assertTrue(served.toMillis() >= 1_900, "the last client had to leave after " + served);
    for (Holder holder : holders) {
      assertTrue(holder.connection.closedByPeer());
      holder.renew(connect(cluster.nodes.getLast()));
    }
  }

  @Test
  void startingNodeLetsAFleetWaitForALimitedTimeAndThenServesIt(@TempDir Path folder)
      throws Exception {
    // The start halts at the audit log until this pipe has a reader.
    Path audit = folder.resolve("audit");
    assertEquals(0, new ProcessBuilder("mkfifo", audit.toString()).start().waitFor());
    first.kill9();
    long started = System.nanoTime();
    first.argument("--audit", audit.toString()).start();
    Await.until("the open port", Program.BOUND, this::accepts);
    call(connect(first), "GET", "/livez", "");

    openSockets();
    call(connect(first), "GET", "/livez", "");
    Duration waited = Duration.ofNanos(System.nanoTime() - started);
    assertTrue(waited.toSeconds() >= 15, "the probe behind the fleet passed after " + waited);

    open.add(new RandomAccessFile(audit.toFile(), "rw"));
    first.awaitReady(Program.BOUND);
    holders.getFirst().renew(connect(first));
  }

  private boolean accepts() throws IOException {
    try {
      open.add(new Socket(InetAddress.getLoopbackAddress(), first.clientPort));
      return true;
    } catch (SocketException refused) {
      return false;
    }
  }

  private List<Socket> openSockets() throws IOException {
    List<Socket> sockets = new ArrayList<>();
    for (int i = 0; i < NEWCOMERS; i++) {
      InetAddress machine = InetAddress.getByAddress(new byte[] {127, 0, 1, (byte) (1 + i % 200)});
      Socket socket = new Socket(InetAddress.getLoopbackAddress(), first.clientPort, machine, 0);
      open.add(socket);
      socket.setSoTimeout((int) Program.BOUND.toMillis());
      sockets.add(socket);
    }
    return sockets;
  }

  private static byte[] clientHello() throws IOException {
    SSLEngine client = ProcessCertificates.context().createSSLEngine();
    client.setUseClientMode(true);
    ByteBuffer record = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
    client.wrap(ByteBuffer.allocate(0), record);
    return Arrays.copyOf(record.array(), record.position());
  }

  private Connection connect(TestNodeProcess node) throws IOException {
    Connection connection =
        new RawHttpClient(node.clientPort, ProcessCertificates.context().getSocketFactory())
            .connect();
    open.add(connection);
    return connection;
  }

  private static long metric(Connection connection, String name) throws IOException {
    return call(connection, "GET", "/metrics", "")
        .text()
        .lines()
        .filter(line -> line.startsWith(name + " "))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(name.length())))
        .findFirst()
        .orElseThrow();
  }

  private static Response call(
      Connection connection, String method, String target, String body, String... headers)
      throws IOException {
    Response response = send(connection, method, target, body, headers);
    assertEquals(200, response.status(), response.text());
    return response;
  }

  private static Response send(
      Connection connection, String method, String target, String body, String... headers)
      throws IOException {
    connection.send(method, target, body.getBytes(UTF_8), headers);
    return connection.answer(false);
  }
}
