package io.lockstep.system.server.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.Figures;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.Pause;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One node serves clients that read slowly or not at all, and a lock with many holders. */
class CrowdedNodeIT {
  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final int KEYS = 28;
  private static final int VALUE_BYTES = 512 << 10;

  /** So slow that the whole range takes longer than the stall timeout. */
  private static final int BYTES_A_STEP = 18 << 10;

  private static final long STEP_MILLIS = 100;
  private static final Duration STALLED_MAX = Duration.ofSeconds(60);

  private static final int HOLDERS = 1_000;
  private static final int ATTEMPTS = 25;

  private static LocalCluster cluster;
  private static TestNodeProcess node;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    cluster = LocalCluster.started(1, directory);
    node = cluster.nodes.getFirst();
    String value = "v".repeat(VALUE_BYTES);
    for (int i = 0; i < KEYS; i++) {
      assertEquals(201, put("big/" + i, value));
    }
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  /** With the default timeouts this takes 85 s. */
  @Test
  void onlyTheClientThatStallsIsCut() throws Exception {
    try (Socket stalled = ask("/v1/kv/big/?prefix");
        Socket watch = ask("/v1/watch/small");
        Socket slow = ask("/v1/kv/big/?prefix")) {
      long begin = System.nanoTime();
      assertTrue(readSlowly(slow).contains("{\"end\":true"), "the slow download is complete");
      assertTrue(
          System.nanoTime() - begin > STALLED_MAX.toNanos(), "it took longer than one may stall");
      assertFalse(lastLine(stalled).startsWith("{\"end\":true"), "the stalled one is cut");
      assertEquals(201, put("small", "read"));
      BufferedReader lines = lines(watch);
      awaitLine(lines, "\"value\":\"read\"");
      awaitLine(lines, "event: progress");
    }
  }

  @Test
  void fewSlowClientsKeepAStateThatTheHistoryHasForgotten() throws Exception {
    List<Socket> slow = new ArrayList<>();
    try {
      long before = Figures.of(node, "lockstep_http_unsent_bytes");
      for (int i = 0; i < 9; i++) {
        slow.add(ask("/v1/kv/big/?prefix"));
      }
      Awaitility.await("all are behind")
          .atMost(PATIENCE)
          .until(() ->
              Figures.of(node, "lockstep_http_unsent_bytes") - before > slow.size() * (200L << 10));
      long read = Figures.of(node, "lockstep_state_revision");
      limitHistory();
      String value = "v".repeat(VALUE_BYTES);
      Awaitility.await("the history forgets the state that they read")
          .atMost(PATIENCE)
          .until(() -> {
            put("other", value);
            return Figures.of(node, "lockstep_state_compacted_revision") > read;
          });
      // The periodic task that sends progress events also checks for lagging clients.
      try (Socket watch = ask("/v1/watch/none")) {
        BufferedReader marks = lines(watch);
        awaitLine(marks, "event: progress");
        awaitLine(marks, "event: progress");
      }
      int complete = 0;
      for (Socket socket : slow) {
        String last = lastLine(socket);
        if (last.startsWith("{\"end\":true")) {
          complete++;
        } else {
          assertTrue(last.endsWith("\"code\":\"compacted\"}"), last);
        }
      }
      assertEquals(2, complete);
    } finally {
      for (Socket each : slow) {
        each.close();
      }
    }
  }

  /** Compares the fastest of several rounds, so that a pause of the machine does not count. */
  @Test
  void aRefusedAttemptAtALockCostsTheSameWithManyHolders() {
    assertEquals(200, acquire("{\"mode\":\"shared\",\"ttl\":\"5m\"}"));
    double few = applyMicros();
    for (int i = 1; i < HOLDERS; i++) {
      assertEquals(200, acquire("{\"mode\":\"shared\",\"ttl\":\"5m\"}"));
    }
    double many = applyMicros();
    assertTrue(many < few + 300, () -> few + " us, and with many holders " + many);
  }

  private static double applyMicros() {
    double least = Double.MAX_VALUE;
    for (int round = 0; round < 5; round++) {
      double seconds = applySeconds();
      for (int i = 0; i < ATTEMPTS; i++) {
        assertEquals(423, acquire("{\"ttl\":\"5s\"}"));
      }
      least = Math.min(least, (applySeconds() - seconds) * 1_000_000 / ATTEMPTS);
    }
    return least;
  }

  private static double applySeconds() {
    return Figures.scrape(node).value("lockstep_apply_seconds_sum");
  }

  private static int acquire(String body) {
    return Http.send("POST", node.uri("/v1/locks/crowded:acquire"), body, PATIENCE).status();
  }

  /** Sets a quota so low that the history gets little more than its quarter of the quota. */
  private static void limitHistory() {
    String quota = "{\"quota_bytes\":" + (26 << 20) + "}";
    assertEquals(200, Http.send("POST", node.uri("/v1/cluster/limits"), quota, PATIENCE).status());
  }

  private static int put(String key, String value) {
    return Http.send("PUT", node.uri("/v1/kv/" + key), value, PATIENCE).status();
  }

  /** Sends a request on a new connection with a small receive buffer. */
  private static Socket ask(String path) throws IOException {
    Socket socket = new Socket();
    socket.setReceiveBufferSize(16 << 10);
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), node.clientPort));
    socket.setSoTimeout((int) PATIENCE.toMillis());
    String accept = path.startsWith("/v1/watch/") ? "text/event-stream" : "application/x-ndjson";
    // Use HTTP/1.0, so that the response is not chunked.
    String request =
        "GET " + path + " HTTP/1.0\r\nHost: localhost\r\nAccept: " + accept + "\r\n\r\n";
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  /** Reads a response at a low, steady rate. Returns its end. */
  private static String readSlowly(Socket socket) throws Exception {
    InputStream in = socket.getInputStream();
    byte[] last = new byte[0];
    byte[] read = in.readNBytes(BYTES_A_STEP);
    while (read.length > 0) {
      last = read;
      Pause.ofMillis(STEP_MILLIS);
      read = in.readNBytes(BYTES_A_STEP);
    }
    return new String(last, StandardCharsets.UTF_8);
  }

  private static BufferedReader lines(Socket socket) throws IOException {
    return new BufferedReader(
        new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
  }

  /** The last line of a response that ends or is cut off. */
  private static String lastLine(Socket socket) throws IOException {
    BufferedReader lines = lines(socket);
    String last = "";
    try {
      String line = lines.readLine();
      while (line != null) {
        last = line;
        line = lines.readLine();
      }
      return last;
    } catch (SocketException reset) {
      return last;
    }
  }

  private static void awaitLine(BufferedReader lines, String text) throws IOException {
    String line = lines.readLine();
    while (line != null && !line.contains(text)) {
      line = lines.readLine();
    }
    assertTrue(line != null, "the watch receives " + text);
  }
}
