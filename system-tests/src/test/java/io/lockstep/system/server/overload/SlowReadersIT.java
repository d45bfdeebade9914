package io.lockstep.system.server.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.Figures;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node with a small heap continues to serve while clients request large ranges and read nothing.
 */
class SlowReadersIT {
  private static final int HEAP_MIB = 192;
  private static final int STALLED = 100;
  private static final int WRITES = 14;
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  @Test
  void stalledClientsAreDisconnectedAndOthersAreServed(@TempDir Path directory) throws Exception {
    try (LocalCluster cluster = LocalCluster.of(1, directory)) {
      TestNodeProcess node = cluster.nodes.getFirst();
      node.environment(
          "LOCKSTEP_JAVA_OPTS", "-Xmx" + HEAP_MIB + "m -Xms64m -XX:TieredStopAtLevel=1");
      cluster.startAll();
      List<Socket> stalled = new ArrayList<>();
      try (Socket reader = ask(node, "/v1/watch/small")) {
        for (int i = 0; i < STALLED; i++) {
          stalled.add(ask(node, "/v1/watch/large"));
        }
        Awaitility.await("all watch")
            .atMost(PATIENCE)
            .until(() -> Figures.of(node, "lockstep_watchers") == STALLED + 1);
        String value = "v".repeat(512 << 10);
        for (int i = 0; i < WRITES; i++) {
          assertEquals(i == 0 ? 201 : 200, put(node, "large", value), node::logTail);
          long unsent = Figures.of(node, "lockstep_http_unsent_bytes");
          assertTrue(unsent < HEAP_MIB << 17, () -> unsent + " bytes wait");
        }
        Awaitility.await("some are cut")
            .atMost(PATIENCE)
            .until(() -> Figures.of(node, "lockstep_watchers") < STALLED + 1);
        assertEquals(201, put(node, "small", "read"));
        assertTold(reader, "\"value\":\"read\"");
        assertTold(reader, "event: progress");
        assertFalse(node.logText().contains("OutOfMemory"), node::logTail);
      } finally {
        for (Socket each : stalled) {
          each.close();
        }
      }
    }
  }

  /** Sends a request on a new connection with a small receive buffer. */
  private static Socket ask(TestNodeProcess node, String path) throws IOException {
    Socket socket = new Socket();
    socket.setReceiveBufferSize(16 << 10);
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), node.clientPort));
    socket.setSoTimeout((int) PATIENCE.toMillis());
    String request = "GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n";
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  private static int put(TestNodeProcess node, String key, String value) {
    return Http.send("PUT", node.uri("/v1/kv/" + key), value, PATIENCE).status();
  }

  private static void assertTold(Socket watch, String text) throws IOException {
    BufferedReader lines =
        new BufferedReader(new InputStreamReader(watch.getInputStream(), StandardCharsets.UTF_8));
    String line = lines.readLine();
    while (line != null && !line.contains(text)) {
      line = lines.readLine();
    }
    assertTrue(line != null, "the watch receives " + text);
  }
}
