package io.lockstep.http.batch;

import static io.lockstep.http.batch.Calls.IN_LINES;
import static io.lockstep.http.batch.Calls.batchOf;
import static io.lockstep.http.batch.Calls.call;
import static io.lockstep.http.batch.Calls.get;
import static io.lockstep.http.batch.Calls.outcome;
import static io.lockstep.http.batch.Calls.outcomes;
import static io.lockstep.http.batch.Calls.post;
import static io.lockstep.http.batch.Calls.put;
import static io.lockstep.http.batch.Calls.send;
import static io.lockstep.http.batch.Calls.several;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockstep.frontend.fixture.RawHttp2Client;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.Trio;
import io.lockstep.testing.RecordCopy;
import io.lockstep.testing.Waiting;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests batches whose client leaves, and on nodes that follow, load, stop or lack memory. */
class BatchLifetimeTest {
  private static final HttpOptions OPTIONS = HttpOptions.listen("127.0.0.1", 0);
  private static final long BUDGET_BYTES = 200 << 10;

  /** Ends at once, so its line shows that the calls in front of it have begun. */
  private static final ObjectNode MARKER = call("GET", "/nothing");

  private static final ObjectNode STALLED = get("a?min_revision=999999", "Request-Timeout: 60s");

  private static RawHttpClient.Stream begin(
      HttpTestNode node, List<ObjectNode> calls, String... headers) throws IOException {
    List<ObjectNode> all = new ArrayList<>(calls);
    all.add(MARKER);
    RawHttpClient.Stream lines = Calls.stream(node.client(), all, headers);
    assertEquals("no-such-route", outcome(lines.nextJson()));
    return lines;
  }

  @Test
  void disconnectGivesBackAGrantThatTheClientCannotLearn() throws IOException {
    try (HttpTestNode node = HttpTestNode.lone(OPTIONS)) {
      Runnable resume = node.pauseApplying();
      try {
        begin(node, List.of(post("/v1/locks/a:acquire", "{'ttl':'10m'}", "Request-Timeout: 60s")))
            .close();
        Waiting.until("the call is audited", () -> node.audit.toString().contains("\"status\":0"));
      } finally {
        resume.run();
      }

      assertEquals(200, node.client().post("/v1/locks/a:acquire", "{\"wait\":\"20s\"}").status());
    }
  }

  @Test
  void callWithoutATimeoutHasThatOfTheBatch() throws IOException {
    try (HttpTestNode node = HttpTestNode.lone(OPTIONS)) {
      node.clock.stop();
      List<ObjectNode> calls = List.of(STALLED, get("a?min_revision=999999"));
      try (RawHttpClient.Stream lines = begin(node, calls, "Request-Timeout: 100ms")) {
        node.clock.advance(1_000);

        JsonNode result = lines.nextJson();
        assertEquals(1, result.get("index").asInt());
        assertEquals("revision-not-reached", outcome(result));
      }
    }
  }

  @Test
  void resetOfItsHttp2StreamEndsTheCallsOfABatch() throws IOException {
    try (HttpTestNode node = HttpTestNode.lone(OPTIONS);
        RawHttp2Client client = new RawHttp2Client(node.port())) {
      String ann = new TestUsers(node).user("ann");
      node.client().put("/v1/quotas/users/ann", "{\"open_requests\":1}");
      RawHttp2Client.Call batch =
          client.send("POST", Batch.PATH, batchOf(List.of(STALLED, MARKER)), IN_LINES, ann);
      batch.awaitText("no-such-route");
      assertEquals(429, client.request("GET", "/v1/kv/a", ann).status());

      batch.cancel();

      assertEquals(404, client.request("GET", "/v1/kv/a", ann).status());
    }
  }

  @Test
  void nodeWithoutMemoryForABatchAsksForSingleCallsUntilItHasSome() throws IOException {
    try (HttpTestNode node = HttpTestNode.lone(withSmallBudget())) {
      RawHttpClient http = node.client();
      String batch = batchOf(several(32, i -> put("k" + i, "v")));
      String upload = batchOf(several(3, i -> put("k" + i, "v".repeat(4_000))));

      try (var _ = begin(node, several(Batch.CALLS_MAX - 1, _ -> STALLED))) {
        assertEquals("not-batchable", http.post(Batch.PATH, batch).json().path("code").asText());
        assertEquals("not-batchable", http.post(Batch.PATH, upload).json().path("code").asText());
        assertEquals(201, http.put("/v1/kv/k0", "v").status());
      }

      Waiting.until("a batch passes", () -> http.post(Batch.PATH, batch).status() == 200);
    }
  }

  @Test
  void largeResultsCountAgainstTheMemoryOfRequests() throws IOException {
    try (HttpTestNode node = HttpTestNode.lone(withSmallBudget());
        var _ = begin(node, several(8, _ -> STALLED))) {
      node.client().put("/v1/kv/large", "v".repeat(15_000));

      List<String> outcomes =
          send(node.client(), several(32, _ -> get("large"))).stream().map(Calls::outcome).toList();

      long sent = outcomes.stream().filter("200"::equals).count();
      assertTrue(sent > 0 && sent * 15_000 < BUDGET_BYTES, outcomes::toString);
      assertEquals(List.of("200", "not-batchable"), outcomes.stream().distinct().sorted().toList());
    }
  }

  private static HttpOptions withSmallBudget() {
    HttpOptions.Sizes usual = HttpOptions.Sizes.DEFAULT;
    HttpOptions.Sizes sizes =
        RecordCopy.of(usual)
            .with(HttpOptions.Sizes::bodyBytesMax, (int) BUDGET_BYTES)
            .with(HttpOptions.Sizes::bodiesBytesMax, BUDGET_BYTES)
            .build();
    return new HttpOptions("127.0.0.1", 0, 1, sizes, HttpOptions.Times.DEFAULT, List.of());
  }

  @Test
  void stoppingNodeSendsTheResultsOfOpenCalls() throws Exception {
    try (HttpTestNode node = HttpTestNode.lone(OPTIONS);
        RawHttpClient.Connection idle = node.client().connect()) {
      idle.send("GET", "/livez", new byte[0]);
      idle.answer(false);
      Thread closing = new Thread(node::closeHttp);
      Runnable resume = node.pauseApplying();
      try (RawHttpClient.Stream lines =
          begin(node, List.of(put("a", "v", "Request-Timeout: 60s")))) {
        closing.start();
        assertTrue(idle.closedByPeer());
        resume.run();

        assertEquals("201", outcome(lines.nextJson()));
        assertThrows(EOFException.class, lines::next);
      } finally {
        resume.run();
        closing.join();
      }
    }
  }

  @Test
  void nodeThatLoadsASnapshotServesTheReleasesInABatch() throws IOException {
    try (Trio trio = new Trio()) {
      RawHttpClient http = trio.follower.client();
      JsonNode token = http.post("/v1/locks/a:acquire", "{}").json().get("token");
      Runnable endLoad = trio.follower.beginLoad();
      try {
        List<JsonNode> results =
            send(
                http,
                List.of(
                    post("/v1/locks/a:release", "{'token':" + token + "}"),
                    get("a", "Request-Timeout: 100ms", "Accept: text/event-stream")));

        assertEquals(200, results.get(0).get("status").asInt());
        assertEquals(503, results.get(1).get("status").asInt());
      } finally {
        endLoad.run();
      }
    }
  }

  @Test
  void followerForwardsEachCall() throws IOException {
    try (Trio trio = new Trio()) {
      List<JsonNode> results = send(trio.follower.client(), several(3, i -> put("k" + i, "v" + i)));

      assertEquals("201 201 201", outcomes(results));
      assertEquals("v2", trio.leader.client().get("/v1/kv/k2?raw").text());
    }
  }
}
