package io.lockstep.system.etcd;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with a small heap serves many clients of the etcd gateway, including slow ones. */
class EtcdClientsIT {
  private static final int RELEASES = 40;
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  @TempDir private static Path directory;
  private static LocalCluster alone;
  private static TestNodeProcess node;

  @BeforeAll
  static void start() throws IOException {
    alone = LocalCluster.of(1, directory);
    node = alone.nodes.getFirst();
    node.environment("LOCKSTEP_HEAP", "320m");
    alone.startAll();
  }

  @AfterAll
  static void stop() {
    alone.close();
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  private static Http.Answer post(String call, String body) {
    String json = body.replace('\'', '"');
    return Http.send("POST", node.uri("/v3/" + call), json, PATIENCE);
  }

  private static Duration cpuTime() {
    return ProcessHandle.of(node.pid()).orElseThrow().info().totalCpuDuration().orElseThrow();
  }

  private static Socket send(String call, String json, String timeout) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.clientPort);
    String head =
        """
        POST /v3/%s HTTP/1.1
        Host: localhost
        Connection: close
        Request-Timeout: %s
        Content-Length: %d

        """
            .formatted(call, timeout, json.length())
            .replace("\n", "\r\n");
    socket.getOutputStream().write((head + json).getBytes(US_ASCII));
    return socket;
  }

  private static List<Socket> answered(List<Socket> sockets) throws IOException {
    List<Socket> answered = new ArrayList<>();
    for (Socket socket : sockets) {
      if (socket.getInputStream().available() > 0) {
        answered.add(socket);
      }
    }
    return answered;
  }

  /** If a release checked all waiters, it would take seconds. */
  @Test
  void aReleaseCostsTheSameWithManyWaiters() throws Exception {
    int waiters = 900;
    String line = "{'key':'" + base64("l/") + "','range_end':'" + base64("l0") + "'";
    post("lock/lock", "{'name':'" + base64("l") + "'}");
    List<Socket> waiting = new ArrayList<>();
    try {
      for (int i = 0; i < waiters; i++) {
        waiting.add(send("lock/lock", "{\"name\":\"" + base64("l") + "\"}", "10s"));
      }
      String count = Integer.toString(waiters + 1);
      Awaitility.await("all wait")
          .atMost(PATIENCE)
          .until(() ->
              post("kv/range", line + ",'count_only':true}").textOr("count", "").equals(count));
      Duration before = cpuTime();
      for (int i = 0; i < RELEASES; i++) {
        String first = line + ",'sort_target':'CREATE','sort_order':'ASCEND','limit':1}";
        post("lock/unlock", "{'key':'" + post("kv/range", first).text("key") + "'}");
        Awaitility.await("the next one has it")
            .atMost(PATIENCE)
            .pollInterval(Duration.ofMillis(10))
            .until(() -> !answered(waiting).isEmpty());
        List<Socket> next = answered(waiting);
        assertEquals(1, next.size(), "one waiter has the lock");
        next.getFirst().close();
        waiting.removeAll(next);
      }
      Duration used = cpuTime().minus(before);
      assertTrue(used.toMillis() < RELEASES * 50L, RELEASES + " releases took CPU time " + used);
    } finally {
      for (Socket socket : waiting) {
        socket.close();
      }
    }
  }

  /** Reads a JSON response completely. Returns its end. */
  private static String end(Socket socket) throws IOException {
    InputStream in = socket.getInputStream();
    byte[] buffer = new byte[1 << 16];
    String end = "";
    for (int n = in.read(buffer); n > 0; n = in.read(buffer)) {
      String text = end + new String(buffer, Math.max(0, n - 40), Math.min(n, 40), US_ASCII);
      end = text.substring(Math.max(0, text.length() - 40));
    }
    return end.replaceAll("\\s+0?\\s*$", "").replaceAll("(?s)^.*,", "");
  }

  /** The complete responses would need more memory than the node has. */
  @Test
  void clientsThatDoNotReadLargeRangesLeaveTheNodeAlive() throws Exception {
    String value = base64("v".repeat(500_000));
    for (int i = 0; i < 60; i++) {
      String put = "{'key':'" + base64("v" + i) + "','value':'" + value + "'}";
      assertEquals(200, post("kv/put", put).status());
    }
    String all = "{\"key\":\"" + base64("v") + "\",\"range_end\":\"" + base64("w") + "\"}";
    List<Socket> slow = new ArrayList<>();
    try {
      for (int i = 0; i < 16; i++) {
        slow.add(send("kv/range", all, "1s"));
      }
      List<Socket> begun = new ArrayList<>();
      for (Socket socket : slow) {
        String status = new String(socket.getInputStream().readNBytes(12), US_ASCII);
        assertTrue(status.endsWith("200") || status.endsWith("429"), status);
        if (status.endsWith("200")) {
          begun.add(socket);
        }
        assertEquals(200, post("kv/range", "{'key':'" + base64("none") + "'}").status());
      }
      assertTrue(begun.size() > 1, "more than one is served at once");
      for (Socket socket : begun) {
        assertEquals("\"count\":\"60\"}", end(socket));
      }
    } finally {
      for (Socket socket : slow) {
        socket.close();
      }
    }
    assertTrue(node.alive(), node::logTail);
  }
}
