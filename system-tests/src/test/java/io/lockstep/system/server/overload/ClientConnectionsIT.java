package io.lockstep.system.server.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.SharedCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Nodes continue to serve despite many, slow or disconnected clients. */
@ExtendWith(SharedCluster.class)
@SharedCluster.Nodes(3)
@InGroup(Group.SERVER)
class ClientConnectionsIT {
  private static final int KEYS = 20_000;
  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final int CONNECTIONS_MAX = 8;
  private static final int KEEP_ALIVE_TICKS = 30 * 100;

  @TempDir private static Path directory;
  private static LocalCluster alone;
  private static TestNodeProcess node;

  @BeforeAll
  static void start() throws IOException {
    alone = LocalCluster.of(1, directory);
    node = alone.nodes.getFirst();
    node.argument("--connections", Integer.toString(CONNECTIONS_MAX));
    // The node then has two event loops for clients, regardless of the number of cores.
    node.environment("LOCKSTEP_JAVA_OPTS", "-XX:ActiveProcessorCount=4");
    alone.startAll();
  }

  @AfterAll
  static void stop() {
    alone.close();
  }

  private static Socket connect() throws IOException {
    return new Socket(InetAddress.getLoopbackAddress(), node.clientPort);
  }

  private static byte[] request(String path) {
    return ("GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n")
        .getBytes(StandardCharsets.US_ASCII);
  }

  /** The status line of the response to a request on a new connection. */
  private static String get(String path) throws IOException {
    try (Socket socket = connect()) {
      socket.getOutputStream().write(request(path));
      return new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
    }
  }

  /**
   * Opens connections until the limit is reached. A watch keeps its connection open; an idle
   * connection is closed.
   */
  private static void takePlaces(List<Socket> open) throws IOException {
    for (int i = 0; i < CONNECTIONS_MAX; i++) {
      Socket watch = connect();
      open.add(watch);
      watch.getOutputStream().write(request("/v1/watch/?prefix"));
      watch.getInputStream().readNBytes(12);
    }
  }

  @Test
  void clientsOverTheLimitGet429AndMonitoringIsServed() throws Exception {
    List<Socket> open = new ArrayList<>();
    try {
      for (int i = 0; i < 5 * CONNECTIONS_MAX; i++) {
        open.add(connect());
      }
      for (int i = 0; i < 20; i++) {
        // Idle connections of other tests may have ended meanwhile.
        takePlaces(open);
        assertEquals("HTTP/1.1 429", get("/v1/cluster"));
        assertEquals("HTTP/1.1 200", get("/livez"));
      }
    } finally {
      for (Socket socket : open) {
        socket.close();
      }
    }
    Awaitility.await("places are free again")
        .atMost(Duration.ofSeconds(20))
        .until(() -> get("/v1/cluster").endsWith("200"));
  }

  @Test
  void smallReadsAreAnsweredWhileOthersReadLongRanges() throws Exception {
    for (int from = 0; from < KEYS; from += 100) {
      String puts =
          IntStream.range(from, from + 100)
              .mapToObj(key -> "{\"request_put\":{\"key\":\"" + base64("range/" + key) + "\"}}")
              .collect(Collectors.joining(","));
      URI txn = node.uri("/v3/kv/txn");
      assertEquals(200, Http.send("POST", txn, "{\"success\":[" + puts + "]}", PATIENCE).status());
    }
    URI range = node.uri("/v1/kv/range/?prefix");
    AtomicInteger small = new AtomicInteger();
    AtomicBoolean enough = new AtomicBoolean();
    try (var threads = Executors.newSingleThreadExecutor()) {
      Future<?> reader =
          threads.submit(() -> {
            while (!enough.get()) {
              assertEquals(404, Http.get(node.uri("/v1/kv/small"), PATIENCE).status());
              small.incrementAndGet();
            }
          });
      try {
        Awaitility.await("many small reads during one long one")
            .atMost(PATIENCE)
            .until(
                () -> {
                  int before = small.get();
                  Http.Answer all =
                      Http.send("GET", range, "", PATIENCE, "Accept", "application/x-ndjson");
                  assertEquals(KEYS, all.body().lines().count() - 1);
                  return small.get() - before;
                },
                during -> during >= 10);
      } finally {
        enough.set(true);
        reader.get();
      }
    }
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void theKernelProbesTheConnectionsOfClientsAndPeers(FaultyCluster cluster) throws Exception {
    TestNodeProcess member = cluster.nodes.getFirst();
    try (Socket idle = new Socket(InetAddress.getLoopbackAddress(), member.clientPort)) {
      Awaitility.await("all are probed")
          .atMost(Duration.ofSeconds(20))
          .untilAsserted(() -> {
            List<String[]> open = connectionsOf(member);
            assertTrue(
                open.stream().anyMatch(of -> hex(of[4]) == idle.getLocalPort()), "the client");
            assertTrue(open.size() >= 5, "and a connection from and to each peer");
            for (String[] connection : open) {
              assertTrue(probed(connection), String.join(" ", connection));
            }
          });
    }
  }

  /** The open connections of a process in {@code /proc/net/tcp}, by column. */
  private static List<String[]> connectionsOf(TestNodeProcess member) throws IOException {
    Set<String> sockets = new HashSet<>();
    try (var files = Files.newDirectoryStream(Path.of("/proc/" + member.pid() + "/fd"))) {
      for (Path file : files) {
        if (Files.isSymbolicLink(file)) {
          sockets.add(Files.readSymbolicLink(file).toString());
        }
      }
    }
    List<String> lines = new ArrayList<>();
    for (String family : List.of("tcp", "tcp6")) {
      lines.addAll(Files.readAllLines(Path.of("/proc/net", family)));
    }
    return lines.stream()
        .map(line -> line.strip().split("[ :]+"))
        .filter(of -> of[5].equals("01") && sockets.contains("socket:[" + of[13] + "]"))
        .toList();
  }

  /** Whether the keep-alive timer of a connection runs (timer kind 2). */
  private static boolean probed(String[] connection) {
    int ticks = hex(connection[9]);
    return connection[8].equals("02") && ticks <= KEEP_ALIVE_TICKS;
  }

  private static int hex(String text) {
    return Integer.parseInt(text, 16);
  }
}
