package io.lockstep.http.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.kv.command.LockName;
import io.lockstep.testing.Waiting;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests exclusive locks over HTTP, on one node. */
class LocksTest {
  private HttpTestNode node;
  private RawHttpClient http;

  @BeforeEach
  void start() {
    node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));
    http = node.client();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private Response acquire(String name, String body, String... headers) throws Exception {
    return http.post("/v1/locks/" + name + ":acquire", body, headers);
  }

  private Response release(String name, long token) throws Exception {
    return http.post("/v1/locks/" + name + ":release", "{\"token\":" + token + "}");
  }

  private RawHttpClient.Connection beginAcquire(String name, String body, String... headers)
      throws Exception {
    RawHttpClient.Connection connection = http.connect();
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    connection.send("POST", "/v1/locks/" + name + ":acquire", bytes, headers);
    return connection;
  }

  private JsonNode lock(String name) throws Exception {
    return http.get("/v1/locks/" + name).json();
  }

  private void awaitQueue(String name, int length) {
    Waiting.until(
        "the queue length is " + length, () -> lock(name).get("queue_length").asInt() == length);
  }

  @Test
  void lockIsAcquiredShownRenewedAndReleased() throws Exception {
    Response acquired = acquire("a", "{\"ttl\":\"20s\",\"owner\":\"cron@db1\"}");
    assertEquals(200, acquired.status(), acquired.text());
    JsonNode held = acquired.json();
    assertEquals("held", held.get("state").asText());
    assertEquals(20_000, held.get("ttl_ms").asInt());
    assertEquals(20_000, held.get("expires_in_ms").asInt());
    int renewAfter = held.get("renew_after_ms").asInt();
    // A slow commit makes it later. LeaseFieldsTest has the exact times.
    assertTrue(renewAfter >= 6_000 && renewAfter < 12_000, "renew after " + renewAfter);
    long token = held.get("token").asLong();
    JsonNode shown = lock("a");
    assertEquals("cron@db1", shown.get("owner").asText());
    assertEquals(token, shown.get("token").asLong());
    Response renewed = http.post("/v1/locks/a:renew", "{\"token\":" + token + "}");
    assertEquals(200, renewed.status(), renewed.text());
    assertEquals(20_000, renewed.json().get("expires_in_ms").asInt());
    assertEquals(409, release("a", token + 1).status());
    assertEquals(200, release("a", token).status());
    assertEquals(200, release("a", token).status(), "a second release succeeds");
    assertEquals("free", lock("a").get("state").asText());
    long next = acquire("a", "{}").json().get("token").asLong();
    assertTrue(next > token, "tokens increase");
    JsonNode refused = http.post("/v1/locks/a:renew", "{\"token\":" + token + "}").json();
    assertEquals("not-holder", refused.get("code").asText());
    assertEquals(next, refused.at("/holder/since_revision").asLong());
    assertNull(refused.findValue("token"));
  }

  @Test
  void acquireOfAHeldLockReturnsItsHolder() throws Exception {
    long token = acquire("b", "{\"ttl\":\"10s\",\"owner\":\"first\"}").json().get("token").asLong();
    Response refused = acquire("b", "{}");
    assertEquals(423, refused.status());
    JsonNode problem = refused.json();
    assertEquals("lock-held", problem.get("code").asText());
    assertEquals("held", problem.get("reason").asText());
    assertEquals("first", problem.get("holder").get("owner").asText());
    assertEquals(token, problem.at("/holder/since_revision").asLong());
    assertNull(problem.findValue("token"));
    long retry = problem.get("retry_after_ms").asLong();
    assertTrue(retry > 5_000 && retry <= 10_001, "retry after " + retry);
    assertEquals((retry + 999) / 1_000, Long.parseLong(refused.header("Retry-After")));
  }

  @Test
  void waitersAreGrantedTheLockInOrder() throws Exception {
    long token = acquire("q", "{}").json().get("token").asLong();
    List<RawHttpClient.Connection> waiters = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      waiters.add(beginAcquire("q", "{\"wait\":\"20s\",\"owner\":\"w" + i + "\"}"));
      awaitQueue("q", i + 1);
    }
    assertEquals("w3", lock("q").get("queue").get(3).get("owner").asText());
    for (RawHttpClient.Connection waiter : waiters) {
      assertEquals(200, release("q", token).status());
      Response granted = waiter.answer(false);
      assertEquals(200, granted.status(), granted.text());
      long next = granted.json().get("token").asLong();
      assertTrue(next > token, "tokens increase");
      assertEquals(15_000, granted.json().get("ttl_ms").asInt());
      // Less than the TTL remains if other entries were applied before this node responded.
      int remaining = granted.json().get("expires_in_ms").asInt();
      assertTrue(remaining > 0 && remaining <= 15_000, "expires in " + remaining);
      token = next;
      waiter.close();
    }
    assertEquals(0, lock("q").get("queue_length").asInt());
  }

  /** The node receives the request before it begins to stop, and applies its entry afterwards. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "/v1/locks/s:acquire | {'wait':'20s'} | 503",
        "/v1/locks/s:acquire | {'wait':'20s','keep':true} | 202",
        "/v1/latches/s:arrive | {'parties':2,'id':'a','wait':'20s'} | 503",
      })
  void waitThatBeginsWhileTheNodeStopsIsEnded(String path, String body, int status)
      throws Exception {
    acquire("s", "{\"ttl\":\"60s\"}");
    try (RawHttpClient.Stream watch = new RawHttpClient.Stream(http.connect(), "/v1/watch/none");
        RawHttpClient.Connection late = http.connect()) {
      watch.next();
      Runnable resume = node.pauseApplying();
      late.send("POST", path, body.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
      Waiting.until(
          "the command is submitted", () -> node.coordinator.openRequests().outstanding() > 0);
      Waiting.until("the command is in the log", () -> node.raft.stats().proposalsInflight() > 0);
      Thread closing = Thread.ofVirtual().start(node::closeHttp);
      while (!watch.next().contains("event: goodbye")) {}
      resume.run();
      assertEquals(status, late.answer(false).status());
      closing.join();
    }
  }

  @Test
  void expiredWaitLeavesTheQueue() throws Exception {
    long token = acquire("p", "{\"owner\":\"first\"}").json().get("token").asLong();
    Response expired = acquire("p", "{\"wait\":\"300ms\"}");
    assertEquals(423, expired.status(), expired.text());
    assertEquals("first", expired.json().get("holder").get("owner").asText());
    assertEquals("not_applied", expired.json().get("outcome").asText());
    awaitQueue("p", 0);
    release("p", token);
    assertEquals(
        "free", lock("p").get("state").asText(), "an expired waiter is not granted the lock");
  }

  /** A refusal after a wait has the same fields as an immediate refusal. */
  @Test
  void refusalReportsTheQueueLengthAndWhenToRetry() throws Exception {
    long token = acquire("r", "{\"ttl\":\"60s\"}").json().get("token").asLong();
    JsonNode alone = acquire("r", "{\"wait\":\"50ms\"}").json();
    assertEquals("held", alone.get("reason").asText());
    assertEquals(0, alone.get("queue_length").asInt());
    try (RawHttpClient.Connection other = beginAcquire("r", "{\"wait\":\"30s\"}")) {
      awaitQueue("r", 1);
      for (String body : List.of("{}", "{\"wait\":\"50ms\"}")) {
        JsonNode refused = acquire("r", body).json();
        assertEquals("queued", refused.get("reason").asText(), body);
        assertEquals(1, refused.get("queue_length").asInt(), body);
        // The holder's lease lasts to the end of its last millisecond.
        long remaining = refused.get("expires_in_ms").asLong();
        assertEquals(remaining + 1, refused.get("retry_after_ms").asLong(), body);
      }
      release("r", token);
      assertEquals(200, other.answer(false).status(), "refused requests leave no waiters");
    }
  }

  @Test
  void closedConnectionLeavesTheQueue() throws Exception {
    long token = acquire("c", "{}").json().get("token").asLong();
    RawHttpClient.Connection closed = beginAcquire("c", "{\"wait\":\"30s\"}");
    try (RawHttpClient.Connection connected =
        beginAcquire("c", "{\"wait\":\"30s\",\"owner\":\"stays\"}")) {
      awaitQueue("c", 2);
      closed.close();
      awaitQueue("c", 1);
      release("c", token);
      assertEquals(200, connected.answer(false).status());
      assertEquals("stays", lock("c").get("owner").asText());
    }
    Waiting.until("all waits have ended", () -> node.coordinator.openRequests().lockWaits() == 0);
  }

  @Test
  void grantOfADisconnectedClientIsReleased() throws Exception {
    Runnable resume = node.pauseApplying();
    for (int i = 0; i < 3; i++) {
      beginAcquire("ghost", "{\"ttl\":\"60s\",\"wait\":\"30s\"}").close();
    }
    beginAcquire("kept", "{\"ttl\":\"60s\"}", "Idempotency-Key: kept").close();
    Waiting.until(
        "all requests have arrived", () -> node.coordinator.openRequests().lockWaits() == 4);
    Waiting.until("all clients have disconnected", () -> node.http.stats().connections() == 0);
    resume.run();
    Waiting.until("all waits have ended", () -> node.coordinator.openRequests().lockWaits() == 0);
    assertEquals("free", lock("ghost").get("state").asText());
    assertTrue(lock("ghost").get("queue").isEmpty(), "the queue is empty");
    assertEquals("held", lock("kept").get("state").asText(), "a retry may still claim the grant");
  }

  @Test
  void waiterWithAKeyOutlivesItsConnectionAndIsResumedByARetry() throws Exception {
    long token = acquire("k", "{}").json().get("token").asLong();
    String body = "{\"wait\":\"30s\",\"owner\":\"keyed\"}";
    RawHttpClient.Connection dropped = beginAcquire("k", body, "Idempotency-Key: job-1");
    awaitQueue("k", 1);
    dropped.close();
    Waiting.until("the wait has ended", () -> node.coordinator.openRequests().lockWaits() == 0);
    try (RawHttpClient.Connection other =
        beginAcquire("k", "{\"wait\":\"30s\",\"owner\":\"other\"}")) {
      awaitQueue("k", 2);
      try (RawHttpClient.Connection retry = beginAcquire("k", body, "Idempotency-Key: \"job-1\"")) {
        Waiting.until("the retry waits", () -> node.coordinator.openRequests().lockWaits() == 2);
        release("k", token);
        Response granted = retry.answer(false);
        assertEquals(200, granted.status(), granted.text());
        assertEquals(
            "true", granted.header("Idempotency-Replayed"), "the retry resumes the first request");
        long grantedToken = granted.json().get("token").asLong();
        assertEquals("keyed", lock("k").get("owner").asText());
        Response replayed = acquire("k", body, "Idempotency-Key: job-1");
        assertEquals(200, replayed.status());
        assertEquals("true", replayed.header("Idempotency-Replayed"));
        assertEquals(
            grantedToken, replayed.json().get("token").asLong(), "a retry gets no second grant");
        release("k", grantedToken);
        assertEquals(200, other.answer(false).status());
      }
    }
  }

  @Test
  void endOfALeaseReleasesAllItsLocks() throws Exception {
    String lease = http.post("/v1/leases", "{\"ttl\":\"60s\"}").json().get("id").asText();
    String body = "{\"lease\":\"" + lease + "\"}";
    long token = acquire("l1", body).json().get("token").asLong();
    assertEquals(200, acquire("l2", body).status());
    assertEquals(
        token,
        acquire("l1", body).json().get("token").asLong(),
        "a second acquire returns the same grant");
    try (RawHttpClient.Connection waiter = beginAcquire("l1", "{\"wait\":\"20s\"}")) {
      awaitQueue("l1", 1);
      assertEquals(200, http.delete("/v1/leases/" + lease).status());
      assertEquals(200, waiter.answer(false).status());
    }
    assertEquals("free", lock("l2").get("state").asText());
    Response late = release("l1", token);
    assertEquals(409, late.status(), "the grant has ended with its lease");
    assertEquals("grant-lost", late.json().get("code").asText());
    assertEquals(410, acquire("l2", body).status());
  }

  @Test
  void tokenOfAnExpiredHolderIsStale() throws Exception {
    long token = acquire("e", "{\"ttl\":\"1s\"}").json().get("token").asLong();
    assertEquals(201, putGuarded("e", token).status());
    Response next = acquire("e", "{\"wait\":\"10s\"}");
    assertEquals(200, next.status(), next.text());
    Response stale = putGuarded("e", token);
    assertEquals(412, stale.status());
    assertEquals("stale-token", stale.json().get("code").asText());
    long current = next.json().get("token").asLong();
    assertNull(stale.json().findValue("token"));
    assertEquals(200, putGuarded("e", current).status());
    Response lost = release("e", token);
    assertEquals(409, lost.status());
    assertEquals("grant-lost", lost.json().get("code").asText());
  }

  /**
   * Contract (Leases): a lease never ends before its TTL has passed, and with a healthy leader at
   * most 250 ms later. On a busy machine the leader is not always healthy, so the test tries up to
   * ten leases and passes if one ends in time.
   */
  @Test
  void leaseEndsSoonAfterItsTtl() throws Exception {
    List<Long> heldMillis = new ArrayList<>();
    do {
      String name = "soon-" + heldMillis.size();
      assertEquals(200, acquire(name, "{\"ttl\":\"1s\"}").status());
      assertEquals(200, acquire(name, "{\"wait\":\"20s\"}").status());
      JsonNode ended = http.get("/v1/locks/" + name + "?history").json().get("history").get(0);
      assertEquals("expired", ended.get("end").asText());
      heldMillis.add(ended.get("held_for_ms").asLong());
      assertTrue(heldMillis.getLast() >= 1_000, () -> "ended after " + heldMillis + " ms");
    } while (heldMillis.getLast() > 1_250 && heldMillis.size() < 10);
    assertTrue(
        heldMillis.getLast() <= 1_250, () -> "no lease ended in time: " + heldMillis + " ms");
  }

  private Response putGuarded(String lock, long token) throws Exception {
    return http.put("/v1/kv/jobs/last", "done", "If-Lock: " + lock + ";token=" + token);
  }

  @Test
  void stoppingNodeEndsWaits() throws Exception {
    acquire("s", "{\"ttl\":\"60s\"}");
    try (RawHttpClient.Connection waiter = beginAcquire("s", "{\"wait\":\"30s\"}")) {
      awaitQueue("s", 1);
      node.closeHttp();
      Response ended = waiter.answer(false);
      assertEquals(503, ended.status());
      assertEquals("shutting-down", ended.json().get("code").asText());
    }
    assertNull(
        node
            .coordinator
            .view()
            .lock(LockName.lock(io.lockstep.raft.bytes.Bytes.utf8("s")), 9)
            .queue()
            .stream()
            .findFirst()
            .orElse(null));
  }

  @Test
  void lockNameMayContainSlashesAndColons() throws Exception {
    assertEquals(200, acquire("a/b%3Ac", "{}").status());
    assertEquals("a/b:c", lock("a/b%3Ac").get("name").asText());
    assertEquals("a/b:c", lock("a/b:c").get("name").asText());
    assertEquals(
        200,
        http.post("/v1/locks/x%3Ay?verb=acquire", "{}").status(),
        "the verb may be a parameter");
    assertEquals("held", lock("x:y").get("state").asText());
  }
}
