package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestNetwork;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.raft.NodeId;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the header {@code Server-Timing} of writes, on the leader and on a follower. */
class ServerTimingTest {
  private static final String SPAN = "(\\d+\\.\\d{3})";
  private static final Pattern HEADER =
      Pattern.compile(
          "queue;dur=%s, fsync(?:;dur=%s|;desc=\"not awaited\"), replicate;dur=%s, apply;dur=%s"
              .formatted(SPAN, SPAN, SPAN, SPAN));

  private final TestNetwork network = new TestNetwork();
  private List<HttpTestNode> nodes;
  private RawHttpClient leader;
  private RawHttpClient follower;

  @BeforeEach
  void start() {
    List<NodeId> ids = List.of(new NodeId("n1"), new NodeId("n2"), new NodeId("n3"));
    nodes =
        ids.stream()
            .map(id -> new HttpTestNode(id, ids, network, HttpOptions.listen("127.0.0.1", 0)))
            .toList();
    nodes.forEach(HttpTestNode::start);
    Waiting.until(
        "all nodes know the leader",
        () -> {
          List<NodeId> leaders =
              nodes.stream().map(node -> node.raft.status().leader()).distinct().toList();
          return leaders.size() == 1 && leaders.get(0) != null;
        });
    NodeId leaderId = nodes.get(0).raft.status().leader();
    leader = client(leaderId, true);
    follower = client(leaderId, false);
  }

  private RawHttpClient client(NodeId leaderId, boolean leading) {
    return nodes.stream()
        .filter(node -> node.id.equals(leaderId) == leading)
        .findFirst()
        .orElseThrow()
        .client();
  }

  @AfterEach
  void stop() {
    nodes.forEach(HttpTestNode::close);
  }

  @FunctionalInterface
  private interface Call {
    Response make() throws IOException;
  }

  /**
   * Sends a write, and checks that its spans add up to at most the time that the client measured.
   */
  private static Response timed(Call call) throws IOException {
    long startNanos = System.nanoTime();
    Response response = call.make();
    double measuredMillis = (System.nanoTime() - startNanos) / 1e6;
    check(response, measuredMillis);
    return response;
  }

  private static void check(Response response, double measuredMillis) {
    String header = response.header("Server-Timing");
    assertNotNull(header, response.text());
    Matcher spans = HEADER.matcher(header);
    assertTrue(spans.matches(), header);
    double replicate = Double.parseDouble(spans.group(3));
    double reported =
        Double.parseDouble(spans.group(1)) + replicate + Double.parseDouble(spans.group(4));
    assertTrue(reported <= measuredMillis, header + " of " + measuredMillis);
    assertTrue(replicate > 0, header);
    if (spans.group(2) != null) {
      assertTrue(Double.parseDouble(spans.group(2)) <= replicate, header);
    }
  }

  @Test
  void writeOnAnyNodeReturnsItsTimings() throws Exception {
    for (RawHttpClient node : List.of(leader, follower)) {
      timed(() -> node.put("/v1/kv/a", "x"));
      timed(() -> node.delete("/v1/kv/a"));
      String lease =
          timed(() -> node.post("/v1/leases", "{\"ttl\":\"60s\"}")).json().get("id").asText();
      timed(() -> node.post("/v1/leases/" + lease + ":renew", ""));
      timed(() -> node.delete("/v1/leases/" + lease));
      long token = timed(() -> node.post("/v1/locks/l:acquire", "{}")).json().get("token").asLong();
      timed(() -> node.post("/v1/locks/l:renew", "{\"token\":" + token + "}"));
      timed(() -> node.post("/v1/locks/l:release", "{\"token\":" + token + "}"));
    }
  }

  @Test
  void refusedWriteReturnsItsTimings() throws Exception {
    leader.put("/v1/kv/a", "x");
    assertEquals(412, timed(() -> follower.put("/v1/kv/a", "y", "If-None-Match: *")).status());
    assertEquals(404, timed(() -> follower.delete("/v1/kv/none")).status());
    leader.post("/v1/locks/l:acquire", "{}");
    assertEquals(423, timed(() -> follower.post("/v1/locks/l:acquire", "{}")).status());
    String wait = "{\"wait\":\"300ms\"}";
    assertEquals(423, timed(() -> follower.post("/v1/locks/l:acquire", wait)).status());
  }

  @Test
  void replayedResponseHasItsOwnTimings() throws Exception {
    leader.put("/v1/kv/a", "x", "Idempotency-Key: k");
    Response replay = timed(() -> follower.put("/v1/kv/a", "x", "Idempotency-Key: k"));
    assertEquals("true", replay.header("Idempotency-Replayed"));
  }

  @Test
  void grantAfterAWaitHasTheTimingsOfItsRequest() throws Exception {
    long token = leader.post("/v1/locks/l:acquire", "{}").json().get("token").asLong();
    try (RawHttpClient.Connection waiter = follower.connect()) {
      long startNanos = System.nanoTime();
      byte[] body = "{\"wait\":\"20s\"}".getBytes(StandardCharsets.UTF_8);
      waiter.send("POST", "/v1/locks/l:acquire", body);
      Waiting.until(
          "the request waits",
          () -> leader.get("/v1/locks/l").json().get("queue_length").asInt() == 1);
      double queuedMillis = (System.nanoTime() - startNanos) / 1e6;
      leader.post("/v1/locks/l:release", "{\"token\":" + token + "}");
      Response granted = waiter.answer(false);
      assertEquals(200, granted.status(), granted.text());
      check(granted, queuedMillis);
    }
  }

  @Test
  void requestThatIsNotLoggedHasNoTimings() throws Exception {
    Response malformed = follower.put("/v1/kv/a", "x", "If-Match: nonsense");
    assertEquals(400, malformed.status());
    assertNull(malformed.header("Server-Timing"));
    Response read = leader.get("/v1/kv/a");
    assertNull(read.header("Server-Timing"));
    nodes.forEach(node -> network.disconnect(node.id));
    Response refused = follower.put("/v1/kv/a", "x", "Request-Timeout: 200ms");
    assertTrue(refused.status() >= 503, refused.text());
    assertNull(refused.header("Server-Timing"));
  }
}
