package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.testing.Waiting;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests requests that are sent again with the same idempotency key. */
class IdempotencyTest {
  private static HttpTestNode node;
  private static RawHttpClient http;

  @BeforeAll
  static void start() {
    node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));
    http = node.client();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void repeatedPutReturnsTheFirstResponse() throws Exception {
    Response first = http.put("/v1/kv/once", "a", "Idempotency-Key: k1", "If-None-Match: *");
    assertEquals(201, first.status());
    assertNull(first.header("Idempotency-Replayed"));
    http.put("/v1/kv/once", "b");
    Response second = http.put("/v1/kv/once", "a", "Idempotency-Key: \"k1\"", "If-None-Match: *");
    assertEquals(201, second.status());
    assertEquals("true", second.header("Idempotency-Replayed"));
    assertEquals(first.text(), second.text());
    assertEquals("b", http.get("/v1/kv/once").json().get("value").asText());
  }

  @Test
  void repeatedPutReturnsTheFirstFailure() throws Exception {
    http.put("/v1/kv/taken", "x");
    assertEquals(
        412, http.put("/v1/kv/taken", "a", "Idempotency-Key: k2", "If-None-Match: *").status());
    http.delete("/v1/kv/taken");
    Response second = http.put("/v1/kv/taken", "a", "Idempotency-Key: k2", "If-None-Match: *");
    assertEquals(412, second.status());
    assertEquals("true", second.header("Idempotency-Replayed"));
  }

  @Test
  void lateRequestOfASessionIsRefusedWithAnUnknownOutcome() throws Exception {
    String session = "Idempotency-Key: lockstep-session:a:";
    assertEquals(201, http.put("/v1/kv/session", "1", session + 1).status());
    assertEquals(200, http.put("/v1/kv/session", "2", session + 2).status());
    Response late = http.put("/v1/kv/session", "1", session + 1);
    assertEquals(422, late.status());
    assertEquals("request-superseded", late.json().get("code").asText());
    assertEquals("unknown", late.json().get("outcome").asText());
    assertEquals("2", http.get("/v1/kv/session").json().get("value").asText());
    assertEquals(404, http.get("/v1/requests/lockstep-session:a:1").status());
    assertEquals(200, http.get("/v1/requests/lockstep-session:a:2").status());
  }

  @Test
  void keyOfAnotherRequestIsRefused() throws Exception {
    assertEquals(201, http.put("/v1/kv/m", "a", "Idempotency-Key: k3").status());
    String[][] others = {{"/v1/kv/m", "b"}, {"/v1/kv/n", "a"}, {"/v1/kv/m?keep_lease", "a"}};
    for (String[] other : others) {
      Response refused = http.put(other[0], other[1], "Idempotency-Key: k3");
      assertEquals(422, refused.status(), other[0]);
      assertEquals("request-mismatch", refused.json().get("code").asText());
    }
    assertEquals(422, http.put("/v1/kv/m", "a", "Idempotency-Key: k3", "If-Match: *").status());
    assertEquals(422, http.delete("/v1/kv/m", "Idempotency-Key: k3").status());
  }

  @Test
  void outcomeOfARequestCanBeReadByItsKey() throws Exception {
    JsonNode unknown = http.get("/v1/requests/k4").json();
    assertEquals("request-not-found", unknown.get("code").asText());
    assertEquals("unknown", unknown.get("outcome").asText());
    Response leased = http.post("/v1/leases", "{\"ttl\":\"30s\"}", "Idempotency-Key: k4");
    JsonNode known = http.get("/v1/requests/k4").json();
    assertEquals("applied", known.get("outcome").asText());
    assertEquals(leased.json().get("id").asText(), known.get("lease").asText());
    http.post("/v1/elections/known:campaign", "{\"ttl\":\"30s\"}", "Idempotency-Key: k11");
    assertEquals("elected", http.get("/v1/requests/k11").json().get("state").asText());
    http.delete("/v1/kv/absent", "Idempotency-Key: k5");
    JsonNode failed = http.get("/v1/requests/k5").json();
    assertEquals("not_applied", failed.get("outcome").asText());
    assertEquals("key-not-found", failed.get("code").asText());
  }

  /** The lease has ended since, but the request took effect, and a retry must report that. */
  @Test
  void retryAfterTheEndOfTheLeaseReportsTheFirstOutcome() throws Exception {
    String body = "{\"ttl\":\"30s\"}";
    JsonNode grant = http.post("/v1/locks/l:acquire", body, "Idempotency-Key: k6").json();
    String lease = "/v1/leases/" + grant.get("lease").asText();
    assertEquals(200, http.post(lease + ":renew", "", "Idempotency-Key: k7").status());
    assertEquals(200, http.delete(lease).status());
    assertExpired("applied", http.post("/v1/locks/l:acquire", body, "Idempotency-Key: k6"));
    assertExpired("applied", http.post(lease + ":renew", "", "Idempotency-Key: k7"));
    assertExpired("not_applied", http.post(lease + ":renew", "", "Idempotency-Key: k8"));
    assertExpired("not_applied", http.post(lease + ":renew", "", "Idempotency-Key: k8"));
    JsonNode known = http.get("/v1/requests/k6").json();
    assertEquals("applied", known.get("outcome").asText());
    assertEquals("lease-expired", known.get("code").asText());
  }

  /** Contract (Idempotent requests): a replayed response states the time that remains now. */
  @Test
  void replayedResponseStatesTheRemainingTime() throws Exception {
    String ttl = "{\"ttl\":\"30s\"}";
    String lease = http.post("/v1/leases", ttl).json().get("id").asText();
    JsonNode lock = http.post("/v1/locks/falls:acquire", ttl).json();
    String[][] requests = {
      {"/v1/leases", ttl},
      {"/v1/leases/" + lease + ":renew", ""},
      {"/v1/leases:renew", "{\"ids\":[\"" + lease + "\"]}"},
      {"/v1/locks/falls:renew", "{\"token\":" + lock.get("token") + "}"},
      {"/v1/locks/replayed:acquire", ttl},
      {"/v1/locks:acquire", "{\"names\":[\"r1\",\"r2\"],\"ttl\":\"30s\"}"},
      {"/v1/semaphores/replayed:acquire", "{\"limit\":2,\"ttl\":\"30s\"}"},
      {"/v1/elections/replayed:campaign", ttl},
      {"/v1/worker-ids/replayed:lease", "{\"bits\":4,\"ttl\":\"30s\"}"},
    };
    long sentNanos = System.nanoTime();
    for (String[] request : requests) {
      assertEquals(30_000, remainingMillis(request, null), request[0]);
    }
    long receivedMillis = clusterTimeMillis();
    Waiting.until("300 ms have passed", () -> clusterTimeMillis() - receivedMillis >= 300);
    for (String[] request : requests) {
      long remaining = remainingMillis(request, "true");
      long passed = (System.nanoTime() - sentNanos) / 1_000_000;
      assertTrue(remaining <= 30_000 - 300, request[0] + " reports " + remaining + " ms");
      assertTrue(
          remaining >= 30_000 - 10 - passed, request[0] + " " + remaining + " after " + passed);
    }
  }

  /**
   * Returns the cluster time, after writing a key to update it. Leases expire by cluster time,
   * which stands still while the process is paused.
   */
  private static long clusterTimeMillis() throws Exception {
    Response written = http.put("/v1/kv/clock", "x");
    assertTrue(written.status() < 300, written.text());
    return http.get("/v1/cluster").json().get("cluster_time_ms").asLong();
  }

  /**
   * Sends a request with an idempotency key of its own, and returns the remaining time from the
   * response.
   */
  private static long remainingMillis(String[] request, @Nullable String replayed)
      throws Exception {
    Response response = http.post(request[0], request[1], "Idempotency-Key: left" + request[0]);
    assertEquals(replayed, response.header("Idempotency-Replayed"), response.text());
    return response.json().findValue("expires_in_ms").asLong();
  }

  /** Contract (Locks): a second release has status 200, and a retry gets the first result. */
  @Test
  void retriedReleaseReturnsTheFirstResultAfterTheLeaseEnded() throws Exception {
    String lease = http.post("/v1/leases", "{\"ttl\":\"30s\"}").json().get("id").asText();
    String leaseBody = "{\"lease\":\"" + lease + "\"}";
    JsonNode grant = http.post("/v1/locks/back:acquire", leaseBody).json();
    String token = "{\"token\":" + grant.get("token") + "}";
    Response first = http.post("/v1/locks/back:release", token, "Idempotency-Key: back");
    assertEquals(200, first.status(), first.text());
    assertEquals(200, http.delete("/v1/leases/" + lease).status());
    JsonNode lost = http.post("/v1/locks/lost:acquire", "{\"ttl\":\"1s\"}").json();
    String lostToken = "{\"token\":" + lost.get("token") + "}";
    String expiring = "/v1/leases/" + lost.get("lease").asText();
    Waiting.until("the lease has expired", () -> http.get(expiring).status() == 410);
    JsonNode next = http.post("/v1/locks/back:acquire", "{\"ttl\":\"30s\"}").json();
    for (int i = 0; i < 2; i++) {
      Response again = http.post("/v1/locks/back:release", token, "Idempotency-Key: back");
      assertEquals(200, again.status(), again.text());
      assertEquals("true", again.header("Idempotency-Replayed"));
      assertEquals(first.text(), again.text());
      Response tooLate = http.post("/v1/locks/lost:release", lostToken, "Idempotency-Key: lost");
      assertEquals(409, tooLate.status(), tooLate.text());
      assertEquals("grant-lost", tooLate.json().get("code").asText());
    }
    assertEquals(
        next.get("token"),
        http.get("/v1/locks/back").json().get("token"),
        "the retries do not release the next grant");
  }

  @Test
  void retryAfterAnExpiredWaitReturnsTheSameResponse() throws Exception {
    assertEquals(200, http.post("/v1/locks/q:acquire", "{\"ttl\":\"30s\"}").status());
    String body = "{\"ttl\":\"30s\",\"wait\":\"50ms\"}";
    JsonNode first = null;
    for (int i = 0; i < 2; i++) {
      Response response = http.post("/v1/locks/q:acquire", body, "Idempotency-Key: k9");
      assertEquals(423, response.status(), response.text());
      JsonNode problem = response.json();
      first = first == null ? problem : first;
      for (String field : new String[] {"code", "title", "outcome", "reason", "queue_length"}) {
        assertEquals(first.get(field), problem.get(field), field);
      }
      assertEquals(
          first.requiredAt("/holder/since_revision"), problem.at("/holder/since_revision"));
    }
    JsonNode known = http.get("/v1/requests/k9").json();
    assertEquals("not_applied", known.get("outcome").asText(), known.toString());
    assertEquals("lock-held", known.get("code").asText(), known.toString());
  }

  /**
   * The request got the lock after a wait, and the grant has ended since. A retry must still report
   * that it took effect.
   */
  @Test
  void retryOfAWaitThatEndedWithTheLockReportsThatItTookEffect() throws Exception {
    String held = "{\"ttl\":\"30s\"}";
    String first = http.post("/v1/locks/w:acquire", held).json().get("lease").asText();
    String body = "{\"ttl\":\"30s\",\"wait\":\"20s\"}";
    CompletableFuture<Response> waiting =
        CompletableFuture.supplyAsync(
            () -> postUnchecked("/v1/locks/w:acquire", body, "Idempotency-Key: k10"));
    Awaitility.await().until(() -> http.get("/v1/locks/w").json().get("queue_length").asInt() == 1);
    assertEquals(200, http.delete("/v1/leases/" + first).status());
    Response granted = waiting.get(20, TimeUnit.SECONDS);
    assertEquals(200, granted.status(), granted.text());
    JsonNode known = http.get("/v1/requests/k10").json();
    assertEquals(granted.json().get("token"), known.get("token"), known.toString());
    assertEquals(200, http.delete("/v1/leases/" + granted.json().get("lease").asText()).status());
    Response again = http.post("/v1/locks/w:acquire", body, "Idempotency-Key: k10");
    assertEquals(410, again.status(), again.text());
    assertEquals("applied", again.json().get("outcome").asText());
    assertEquals("applied", http.get("/v1/requests/k10").json().get("outcome").asText());
  }

  private static Response postUnchecked(String target, String body, String... headers) {
    try {
      return http.post(target, body, headers);
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  private static void assertExpired(String outcome, Response response) throws Exception {
    assertEquals(410, response.status(), response.text());
    assertEquals(outcome, response.json().get("outcome").asText());
    assertEquals("lease-expired", response.json().get("code").asText());
  }

  @Test
  void resultTooLongToStoreIsReplayedAsItsOutcome() throws Exception {
    StringBuilder ids = new StringBuilder();
    for (int i = 0; i < 500; i++) {
      String id = http.post("/v1/leases", "{\"ttl\":\"30s\"}").json().get("id").asText();
      ids.append(ids.isEmpty() ? "" : ",").append('"').append(id).append('"');
    }
    String body = "{\"ids\":[" + ids + "]}";
    Response first = http.post("/v1/leases:renew", body, "Idempotency-Key: long-1");
    assertEquals(500, first.json().get("results").size());
    Response second = http.post("/v1/leases:renew", body, "Idempotency-Key: long-1");
    assertEquals(200, second.status());
    assertEquals("true", second.header("Idempotency-Replayed"));
    assertEquals("applied", second.json().get("outcome").asText());
    http.put("/v1/kv/longer", "v".repeat(5_000));
    String target = "/v1/kv/longer?if_revision=1&return=current";
    assertEquals(412, http.put(target, "x", "Idempotency-Key: long-2").status());
    Response refused = http.put(target, "x", "Idempotency-Key: long-2");
    assertEquals(412, refused.status());
    assertEquals("not_applied", refused.json().get("outcome").asText());
  }

  private static void assertNeedsANewKey(Response replayed) throws Exception {
    JsonNode problem = replayed.json();
    assertEquals("true", replayed.header("Idempotency-Replayed"), replayed.text());
    assertFalse(problem.get("retryable").asBoolean(), replayed.text());
    assertNull(problem.get("retry_after_ms"), replayed.text());
    assertNull(replayed.header("Retry-After"));
    assertTrue(problem.get("http_advice").asText().contains("needs a new Idempotency-Key"));
    assertFalse(problem.get("detail").asText().contains("Idempotency-Key"), replayed.text());
  }

  /**
   * A retry with the same idempotency key gets the stored refusal for a day, so the responses must
   * tell the client to use a new key.
   */
  @Test
  void storedRefusalIsNotRetryable() throws Exception {
    http.post("/v1/locks/kept:acquire", "{\"ttl\":\"1h\"}");
    http.post("/v1/once/kept:claim", "{\"period\":\"1\",\"ttl\":\"1h\"}");
    http.post("/v1/worker-ids/kept:lease", "{\"bits\":1,\"ttl\":\"1h\"}");
    http.post("/v1/worker-ids/kept:lease", "{\"bits\":1,\"ttl\":\"1h\"}");
    String[][] requests = {
      {"/v1/locks/kept:acquire", "{}", "423"},
      {"/v1/once/kept:claim", "{\"period\":\"1\"}", "423"},
      {"/v1/worker-ids/kept:lease", "{\"bits\":1}", "429"},
    };
    for (String[] request : requests) {
      String key = "Idempotency-Key: kept" + request[0];
      Response first = http.post(request[0], request[1], key);
      assertEquals(request[2], Integer.toString(first.status()), first.text());
      assertTrue(first.json().get("retryable").asBoolean(), first.text());
      assertTrue(first.json().get("retry_after_ms").asLong() > 0, first.text());
      assertTrue(
          first.json().get("http_advice").asText().contains("needs a new Idempotency-Key"),
          first.text());
      assertNeedsANewKey(http.post(request[0], request[1], key));
      Response unkeyed = http.post(request[0], request[1]);
      assertFalse(unkeyed.text().contains("Idempotency-Key"));
      assertEquals(unkeyed.json().get("detail"), first.json().get("detail"));
    }
    String wait = "{\"wait\":\"1ms\"}";
    String key = "Idempotency-Key: waited";
    Response expired = http.post("/v1/locks/kept:acquire", wait, key);
    assertEquals(423, expired.status(), expired.text());
    assertTrue(expired.json().get("http_advice").asText().contains("needs a new Idempotency-Key"));
    assertNeedsANewKey(http.post("/v1/locks/kept:acquire", wait, key));
  }

  @Test
  void longRefusalIsReplayedWithItsCode() throws Exception {
    http.put("/v1/kv/lengthy", "v".repeat(5_000));
    for (int i = 0; i < 2; i++) {
      Response refused =
          http.put(
              "/v1/kv/lengthy?return=current", "x", "If-None-Match: *", "Idempotency-Key: lengthy");
      assertEquals("key-exists", refused.json().get("code").asText(), refused.text());
    }
  }

  /** A retry with the same key is the way to learn the outcome. */
  @Test
  void unknownOutcomeIsRetryableOnlyWithAKey() throws Exception {
    String shortTimeout = "Request-Timeout: 100ms";
    Runnable resume = node.pauseApplying();
    try {
      Response keyed =
          http.put("/v1/kv/uncertain", "x", shortTimeout, "Idempotency-Key: uncertain");
      assertEquals("outcome-unknown", keyed.json().get("code").asText(), keyed.text());
      assertEquals("unknown", keyed.json().get("outcome").asText());
      assertTrue(keyed.json().get("retryable").asBoolean(), keyed.text());
      assertTrue(keyed.json().get("retry_after_ms").asLong() > 0, keyed.text());
      Response plain = http.put("/v1/kv/uncertain", "y", shortTimeout);
      assertEquals("outcome-unknown", plain.json().get("code").asText(), plain.text());
      assertFalse(plain.json().get("retryable").asBoolean(), plain.text());
    } finally {
      resume.run();
    }
    Response again = http.put("/v1/kv/uncertain", "x", "Idempotency-Key: uncertain");
    assertEquals(201, again.status(), again.text());
  }

  @Test
  void outcomeNamesEachLeaseThatItsRequestHasCreated() throws Exception {
    Map<String, String> bodies =
        Map.of(
            "once/lost:claim", "{\"period\":\"p\"}",
            "worker-ids/lost:lease", "{\"bits\":4}",
            "shards/lost:join", "{\"count\":1,\"worker\":\"w\"}");
    for (Map.Entry<String, String> request : bodies.entrySet()) {
      String key = request.getKey().replaceAll(".*:", "lost-");
      Response first =
          http.post("/v1/" + request.getKey(), request.getValue(), "Idempotency-Key: " + key);
      assertEquals(2, first.status() / 100, first::text);
      assertEquals(
          first.json().required("lease"), http.get("/v1/requests/" + key).json().get("lease"));
    }
  }
}
