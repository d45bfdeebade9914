package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.Compaction;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Stream;
import io.lockstep.frontend.fixture.TestCertificates;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.raft.tls.TlsSource;
import io.lockstep.testing.RecordCopy;
import io.lockstep.testing.Waiting;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.EOFException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests clients that read a response slowly, or not at all. */
@Timeout(120)
class StalledReadersTest {
  private static final String LINES = "Accept: application/x-ndjson";
  private static final int PROGRESS_MILLIS = 100;
  private static final int VALUE_BYTES = 512 << 10;

  /** Together the values exceed the system's buffers of a connection. */
  private static final int VALUES = 12;

  private HttpTestNode node;
  private RawHttpClient http;

  private void start(int stalledMillisMax, int idleMillisMax, long unsentBytesMax)
      throws Exception {
    start(stalledMillisMax, idleMillisMax, unsentBytesMax, false);
  }

  private void start(int stalledMillisMax, int idleMillisMax, long unsentBytesMax, boolean tls)
      throws Exception {
    HttpOptions.Times times =
        RecordCopy.of(HttpOptions.Times.DEFAULT)
            .with(HttpOptions.Times::idleMillisMax, idleMillisMax)
            .with(HttpOptions.Times::streamStalledMillisMax, stalledMillisMax)
            .with(HttpOptions.Times::progressMillis, PROGRESS_MILLIS)
            .build();
    HttpOptions plain =
        new HttpOptions("127.0.0.1", 0, 1, HttpOptions.Sizes.DEFAULT, times, List.of());
    HttpOptions options = tls ? plain.withTls(TlsSource.of(TestCertificates.PROD.node())) : plain;
    // Use the native transport like a real node, because the way the node inspects socket buffers
    // depends on the transport.
    Vertx vertx = Vertx.vertx(new VertxOptions().setPreferNativeTransport(true));
    assertTrue(vertx.isNativeTransportEnabled());
    node = HttpTestNode.lone(options.withUnsent(unsentBytesMax), vertx);
    http = node.client();
    String value = "v".repeat(VALUE_BYTES);
    for (int i = 0; i < VALUES; i++) {
      assertEquals(201, http.put("/v1/kv/big/" + i, value).status());
    }
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @ParameterizedTest(name = "tls={0}")
  @ValueSource(booleans = {false, true})
  void onlyTheStalledClientIsDisconnected(boolean tls) throws Exception {
    start(300, 60_000, 64 << 20, tls);
    try (RawHttpClient.Connection stalled = http.connect();
        Stream watch = new Stream(http.connect(), "/v1/watch/other", LINES)) {
      stalled.send("GET", "/livez", new byte[0]);
      assertEquals(200, stalled.answer(false).status(), "the node counts this connection now");
      stalled.send("GET", "/v1/kv/big/?prefix", new byte[0], LINES);
      Waiting.until(
          "the stalled client is disconnected", () -> node.http.stats().connections() == 1);
      for (int i = 0; i < 5; i++) {
        assertEquals("progress", watch.nextJson().get("event").asText());
      }
      assertTrue(stalled.cutByPeer(), "the connection of the stalled client was reset");
    }
  }

  @Test
  void stalledWatchHasFewUnsentBytes() throws Exception {
    start(60_000, 60_000, 64 << 20);
    int watches = 4;
    List<RawHttpClient.Connection> stalled = watchAll(watches);
    Waiting.until("the sockets are full", () -> unsent() > watches * (200L << 10));
    // These requests run the event loop, which gives the node a chance to write more.
    for (int i = 0; i < 20; i++) {
      assertEquals(404, http.get("/v1/kv/none").status());
    }
    assertTrue(unsent() <= watches * (320L << 10), () -> unsent() + " bytes are unsent");
    for (RawHttpClient.Connection connection : stalled) {
      connection.close();
    }
    Waiting.until("no bytes are unsent", () -> unsent() == 0);
  }

  @Test
  void stalledWatchesDoNotBlockAClientThatReads() throws Exception {
    long limit = 2 << 20;
    start(60_000, 60_000, limit);
    List<RawHttpClient.Connection> stalled = watchAll(12);
    try (Stream reading =
        new Stream(
            http.connect(), "/v1/watch/big/?prefix", new String[] {LINES, "Last-Event-ID: 1"})) {
      for (int seen = 0; seen < VALUES; ) {
        seen += reading.next().contains("\"event\":\"change\"") ? 1 : 0;
        assertTrue(unsent() <= limit + (128 << 10), () -> unsent() + " bytes are unsent");
      }
    }
    Waiting.until("at most half of the limit is unsent", () -> unsent() <= limit / 2);
    for (RawHttpClient.Connection connection : stalled) {
      connection.close();
    }
  }

  @Test
  void atMostTwoSlowReadersKeepACompactedState() throws Exception {
    start(60_000, 60_000, 64 << 20);
    List<Stream> slow = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      slow.add(new Stream(http.connect(), "/v1/kv/big/?prefix", LINES));
    }
    Waiting.until("the clients are behind", () -> unsent() > slow.size() * (200L << 10));
    compactState();
    int interrupted = 0;
    for (Stream stream : slow) {
      String last = "";
      while (!last.startsWith("{\"end\"")) {
        last = stream.next();
      }
      if (last.startsWith("{\"end\":false")) {
        interrupted++;
        assertTrue(last.endsWith("\"code\":\"compacted\"}"), last);
        assertThrows(EOFException.class, stream::next);
      } else {
        assertTrue(last.startsWith("{\"end\":true,\"sent\":" + VALUES), last);
      }
      stream.close();
    }
    assertEquals(1, interrupted);
  }

  @Test
  void slowDownloadsOfAUserWithAQuotaLeaveACompactedStateForAnother() throws Exception {
    start(60_000, 60_000, 64 << 20);
    TestUsers users = new TestUsers(node);
    String[] greedy = {LINES, users.user("greedy")};
    String[] modest = {LINES, users.user("modest")};
    String boss = users.administrator();
    users.mode(AuthMode.OBSERVE);
    assertEquals(200, http.put("/v1/quotas/users/greedy", "{\"leases\":1}", boss).status());
    List<Stream> downloads = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      downloads.add(new Stream(http.connect(), "/v1/kv/big/?prefix", greedy));
    }
    Waiting.until("the downloads are behind", () -> unsent() > downloads.size() * (200L << 10));
    compactState();

    Stream other = new Stream(http.connect(), "/v1/kv/big/?prefix", modest);
    compactState();
    assertTrue(readsToTheEnd(other));
    int complete = 0;
    for (Stream download : downloads) {
      complete += readsToTheEnd(download) ? 1 : 0;
    }
    assertEquals(1, complete);
  }

  private static boolean readsToTheEnd(Stream download) throws Exception {
    try (download) {
      String last = "";
      while (!last.startsWith("{\"end\"")) {
        last = download.next();
      }
      return last.startsWith("{\"end\":true,\"sent\":" + VALUES);
    }
  }

  @Test
  void watchReportsAGapWhenItsInitialStateIsCompacted() throws Exception {
    start(60_000, 60_000, 64 << 20);
    try (Stream slow = new Stream(http.connect(), "/v1/watch/big/?prefix&initial", LINES)) {
      Waiting.until("the client is behind", () -> unsent() > 200 << 10);
      compactState();
      int items = 0;
      String frame = slow.next();
      for (; frame.startsWith("{\"event\":\"state\""); frame = slow.next()) {
        items++;
      }
      assertTrue(frame.startsWith("{\"event\":\"gap\",\"code\":\"compacted\""), frame);
      assertTrue(items < VALUES, "the rest of the compacted state is missing");
    }
  }

  private void compactState() throws Exception {
    long revision = node.coordinator.view().revision();
    http.put("/v1/kv/other", "1");
    http.put("/v1/kv/other", "2");
    Compaction.keepRevisions(node, 1);
    Compaction.compactTo(node, revision + 1);
    // An event loop sends progress messages in the same sweep that handles its slow watches.
    // Connections alternate between the two loops, so two streams show that both have swept.
    try (Stream one = new Stream(http.connect(), "/v1/watch/none", LINES);
        Stream other = new Stream(http.connect(), "/v1/watch/none", LINES)) {
      one.next(3);
      other.next(3);
    }
  }

  private List<RawHttpClient.Connection> watchAll(int watches) throws Exception {
    List<RawHttpClient.Connection> connections = new ArrayList<>();
    for (int i = 0; i < watches; i++) {
      RawHttpClient.Connection connection = http.connect();
      connection.send("GET", "/v1/watch/big/?prefix", new byte[0], LINES, "Last-Event-ID: 1");
      connections.add(connection);
    }
    return connections;
  }

  private long unsent() {
    return node.http.stats().unsentBytes();
  }
}
