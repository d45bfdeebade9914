package io.lockstep.http.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.testing.Waiting;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests semaphores over HTTP, on one node. */
class SemaphoresTest {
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

  private static Response acquire(String name, String body, String... headers) throws Exception {
    return http.post("/v1/semaphores/" + name + ":acquire", body, headers);
  }

  private static JsonNode acquirePermits(String name, int permits) throws Exception {
    Response response =
        acquire(name, "{\"permits\":" + permits + ",\"limit\":5,\"ttl\":\"30s\",\"owner\":\"w\"}");
    assertEquals(200, response.status(), response.text());
    return response.json();
  }

  private static JsonNode semaphore(String name) throws Exception {
    return http.get("/v1/semaphores/" + name).json();
  }

  private static Response call(String verb, String name, String field, String value)
      throws Exception {
    return http.post("/v1/semaphores/" + name + ":" + verb, "{\"" + field + "\":" + value + "}");
  }

  private static String quoted(JsonNode grant) {
    return '"' + grant.get("lease").asText() + '"';
  }

  private static RawHttpClient.Connection startAcquire(String name, int permits) throws Exception {
    RawHttpClient.Connection connection = http.connect();
    String body = "{\"permits\":" + permits + ",\"limit\":5,\"wait\":\"20s\"}";
    connection.send(
        "POST", "/v1/semaphores/" + name + ":acquire", body.getBytes(StandardCharsets.UTF_8));
    return connection;
  }

  private static void awaitQueue(String name, int length) {
    Waiting.until(
        "the queue length is " + length,
        () -> semaphore(name).get("queue_length").asInt() == length);
  }

  private static void assertRefused(int status, String code, Response response) throws Exception {
    assertEquals(status, response.status(), response.text());
    assertEquals(code, response.json().get("code").asText());
    assertEquals("not_applied", response.json().get("outcome").asText());
  }

  @Test
  void permitsAreAcquiredShownRenewedAndReleased() throws Exception {
    assertEquals("free", semaphore("s").get("state").asText());
    JsonNode first = acquirePermits("s", 2);
    assertEquals("held", first.get("state").asText());
    assertEquals(2, first.get("permits").asInt());
    assertEquals(5, first.get("limit").asInt());
    JsonNode second = acquirePermits("s", 3);
    JsonNode shown = semaphore("s");
    assertEquals(5, shown.get("limit").asInt());
    assertEquals(0, shown.get("permits_free").asInt());
    assertEquals(2, shown.get("holder_count").asInt());
    assertEquals(3, shown.get("holders").get(1).get("permits").asInt());
    assertEquals(second.get("lease"), shown.get("holders").get(1).get("lease"));
    assertEquals("w", shown.get("holders").get(0).get("owner").asText());
    assertEquals(200, call("renew", "s", "token", first.get("token").asText()).status());
    assertEquals(200, call("renew", "s", "lease", quoted(second)).status());
    assertEquals(200, call("release", "s", "token", first.get("token").asText()).status());
    assertEquals(
        200,
        call("release", "s", "token", first.get("token").asText()).status(),
        "a second release succeeds");
    assertEquals(3, semaphore("s").get("permits_held").asInt());
    String attached = "/v1/leases/" + second.get("lease").asText() + "?attached";
    assertEquals("s", http.get(attached).json().get("semaphores").get(0).asText());
    assertEquals(200, call("release", "s", "lease", quoted(second)).status());
    assertEquals("free", semaphore("s").get("state").asText());
    assertRefused(409, "not-holder", call("release", "s", "token", "1"));
    assertRefused(410, "lease-expired", call("renew", "s", "lease", quoted(second)));
  }

  @Test
  void requestBeyondTheFreePermitsIsRefusedOrWaitsInOrder() throws Exception {
    JsonNode held = acquirePermits("q", 3);
    Response full = acquire("q", "{\"permits\":3,\"limit\":5}");
    assertRefused(423, "lock-held", full);
    assertTrue(full.json().get("retry_after_ms").asLong() > 20_000);
    try (RawHttpClient.Connection big = startAcquire("q", 4)) {
      awaitQueue("q", 1);
      Response small = acquire("q", "{\"limit\":5}");
      assertRefused(423, "lock-held", small);
      assertEquals("queued", small.json().get("reason").asText());
      assertRefused(423, "lock-held", acquire("q", "{\"limit\":5,\"wait\":\"100ms\"}"));
      try (RawHttpClient.Connection next = startAcquire("q", 1)) {
        awaitQueue("q", 2);
        JsonNode queue = semaphore("q").get("queue");
        assertEquals(4, queue.get(0).get("permits").asInt());
        assertEquals(1, queue.get(1).get("permits").asInt());
        assertEquals(200, call("release", "q", "lease", quoted(held)).status());
        JsonNode first = big.answer(false).json();
        assertNotEquals(first.get("token"), next.answer(false).json().get("token"));
        assertEquals(5, semaphore("q").get("permits_held").asInt());
        assertEquals(200, call("release", "q", "token", first.get("token").asText()).status());
        assertEquals(1, semaphore("q").get("permits_held").asInt());
      }
    }
  }

  @Test
  void waitersWithTicketsGetTokensOfTheirOwn() throws Exception {
    JsonNode held = acquirePermits("o", 5);
    String firstTicket = acquire("o", "{\"limit\":5,\"keep\":true}").header("Location");
    String secondTicket = acquire("o", "{\"limit\":5,\"keep\":true}").header("Location");
    assertEquals(200, call("release", "o", "lease", quoted(held)).status());
    JsonNode first = http.get(firstTicket).json();
    long token = first.get("token").asLong();
    assertEquals(token + 1, http.get(secondTicket).json().get("token").asLong());

    assertEquals(200, http.delete("/v1/leases/" + first.get("lease").asText()).status());

    assertRefused(412, "stale-token", http.put("/v1/kv/o", "x", "If-Permit: o;token=" + token));
    assertEquals(201, http.put("/v1/kv/o", "x", "If-Permit: o;token=" + (token + 1)).status());
  }

  @Test
  void staleReadReportsHowLongPermitsAreSafe() throws Exception {
    acquirePermits("st", 1);
    assertFalse(semaphore("st").get("holders").get(0).has("safe_for_ms"));
    Response stale = http.get("/v1/semaphores/st?consistency=stale");
    assertEquals("stale", stale.header("Lockstep-Consistency"));
    long safe = stale.json().get("holders").get(0).get("safe_for_ms").asLong();
    assertTrue(safe > 0 && safe <= 30_001, "safe for " + safe);
  }

  @Test
  void anotherLimitIsRefusedWhilePermitsAreHeld() throws Exception {
    JsonNode held = acquirePermits("l", 1);
    Response other = acquire("l", "{\"limit\":6}");
    assertRefused(409, "semaphore-limit-differs", other);
    assertEquals(5, other.json().get("current").asInt());
    assertEquals(200, call("release", "l", "lease", quoted(held)).status());
    assertEquals(200, acquire("l", "{\"limit\":6}").status());
    assertEquals(6, semaphore("l").get("limit").asInt());
  }

  @Test
  void invalidRequestIsRefused() throws Exception {
    assertRefused(422, "not-allowed", acquire("b", "{\"permits\":6,\"limit\":5}"));
    assertRefused(422, "not-allowed", acquire("b", "{\"permits\":0,\"limit\":5}"));
    assertRefused(422, "not-allowed", acquire("b", "{\"limit\":0}"));
    assertRefused(422, "not-allowed", acquire("b", "{\"limit\":1000001}"));
    assertRefused(400, "bad-field", acquire("b", "{\"permits\":1}"));
    assertRefused(400, "bad-field", acquire("b", "{\"permits\":1.5,\"limit\":5}"));
    assertRefused(400, "bad-duration", acquire("b", "{\"limit\":5,\"wait\":\"5\"}"));
    assertEquals(400, acquire("b", "{\"limit\":5,\"mode\":\"shared\"}").status());
    assertRefused(422, "duration-out-of-range", acquire("b", "{\"limit\":5,\"wait\":\"61s\"}"));
    assertEquals(422, acquire("b", "{\"limit\":5,\"ttl\":\"10ms\"}").status());
    assertRefused(
        410, "lease-expired", acquire("b", "{\"limit\":5,\"lease\":\"" + endedLease() + "\"}"));
    assertEquals(400, http.delete("/v1/semaphores/b").status());
    assertEquals(400, http.get("/v1/semaphores/b?past").status());
    assertRefused(404, "unknown-verb", http.post("/v1/semaphores/b:resize", "{}"));
    assertEquals("free", semaphore("b").get("state").asText(), "refused requests have no effect");
  }

  private static String endedLease() throws Exception {
    String lease = http.post("/v1/leases", "{\"ttl\":\"30s\"}").json().get("id").asText();
    assertEquals(200, http.delete("/v1/leases/" + lease).status());
    return lease;
  }

  @Test
  void leaseCannotChangeItsNumberOfPermits() throws Exception {
    String lease = http.post("/v1/leases", "{\"ttl\":\"30s\"}").json().get("id").asText();
    String leaseFields = ",\"limit\":5,\"lease\":\"" + lease + "\"}";
    JsonNode granted = acquire("k", "{\"permits\":2" + leaseFields).json();
    assertEquals(
        granted.get("token"), acquire("k", "{\"permits\":2" + leaseFields).json().get("token"));
    Response other = acquire("k", "{\"permits\":3" + leaseFields);
    assertRefused(409, "permits-differ", other);
    assertEquals(2, other.json().get("permits").asInt());
  }

  @Test
  void retryWithAKeyAcquiresNoMorePermits() throws Exception {
    String body = "{\"permits\":2,\"limit\":5,\"ttl\":\"30s\"}";
    JsonNode first = acquire("r", body, "Idempotency-Key: permits-1").json();
    JsonNode again = acquire("r", body, "Idempotency-Key: permits-1").json();
    assertEquals(first.get("lease"), again.get("lease"));
    assertEquals(2, again.get("permits").asInt());
    assertEquals(2, semaphore("r").get("permits_held").asInt());
    assertEquals(200, call("release", "r", "lease", quoted(first)).status());
    Response late = acquire("r", body, "Idempotency-Key: permits-1");
    assertEquals(410, late.status());
    assertEquals(
        "applied",
        late.json().get("outcome").asText(),
        "the permits were granted and have been released");
  }

  @Test
  void watchReportsAcquiredAndReleasedPermits() throws Exception {
    JsonNode held = acquirePermits("w/1", 2);
    String target = "/v1/watch/w/?prefix&kind=semaphore&from=" + held.get("revision").asLong();
    assertEquals(200, call("release", "w/1", "lease", quoted(held)).status());
    try (RawHttpClient.Stream watch =
        new RawHttpClient.Stream(http.connect(), target, "Accept: application/x-ndjson")) {
      JsonNode acquired = nextEvent(watch);
      assertEquals("acquired", acquired.get("type").asText());
      assertEquals("w/1", acquired.get("semaphore").asText());
      assertEquals(2, acquired.get("permits").asInt());
      JsonNode released = nextEvent(watch);
      assertEquals("released", released.get("type").asText());
      assertEquals(2, released.get("permits").asInt());
      assertEquals(0, released.get("permits_held").asInt());
      assertFalse(released.has("mode"));
    }
  }

  private static JsonNode nextEvent(RawHttpClient.Stream watch) throws Exception {
    JsonNode frame = watch.nextJson();
    while (!frame.has("events")) {
      frame = watch.nextJson();
    }
    assertEquals(1, frame.get("events").size());
    return frame.get("events").get(0);
  }
}
