package io.lockstep.http.locks;

import static io.lockstep.http.fixture.Row.refused;
import static io.lockstep.http.fixture.Row.success;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.Row;
import io.lockstep.testing.Waiting;
import java.io.EOFException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests durable tickets over HTTP, on one node. */
class TicketsTest {
  private static final String NO_TICKET = "t-0000000000000001ffffff";
  private static HttpTestNode node;
  private static RawHttpClient http;

  @BeforeAll
  static void start() throws Exception {
    node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));
    http = node.client();
    hold("held");
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static Response acquire(String name, String body, String... headers) throws Exception {
    return http.post("/v1/locks/" + name + ":acquire", body, headers);
  }

  private static long hold(String name) throws Exception {
    Response held = acquire(name, "{\"ttl\":\"10m\",\"owner\":\"first\"}");
    assertEquals(200, held.status(), held.text());
    return held.json().get("token").asLong();
  }

  private static void release(String name, long token) throws Exception {
    Response released = http.post("/v1/locks/" + name + ":release", "{\"token\":" + token + "}");
    assertEquals(200, released.status(), released.text());
  }

  /** Queues for a lock, and returns the path at which the ticket is polled. */
  private static String queue(String name) throws Exception {
    Response queued = acquire(name, "{\"keep\":true,\"owner\":\"kept\"}");
    assertEquals(202, queued.status(), queued.text());
    JsonNode json = queued.json();
    assertEquals("queued", json.get("state").asText());
    String location = queued.header("Location");
    assertEquals("/v1/locks/" + name + "?ticket=" + json.get("ticket").asText(), location);
    return location;
  }

  private static int queueLength(String name) throws Exception {
    return http.get("/v1/locks/" + name).json().get("queue_length").asInt();
  }

  @Test
  void locationOfATicketIsPercentEncoded() throws Exception {
    String bytesOfUtf8 = "K\u00c3\u00b6ln";
    hold(bytesOfUtf8);
    Response queued = acquire(bytesOfUtf8, "{\"keep\":true}");
    String ticket = queued.json().get("ticket").asText();
    assertEquals("/v1/locks/K%C3%B6ln?ticket=" + ticket, queued.header("Location"));
  }

  static List<Row> rows() {
    String acquire = "/v1/locks/held:acquire";
    String unknown = "/v1/locks/held?ticket=" + NO_TICKET;
    return List.of(
        refused("GET", unknown, 404, "ticket-not-found"),
        refused("DELETE", unknown, 404, "ticket-not-found"),
        refused("GET", "/v1/elections/e?ticket=" + NO_TICKET, 404, "ticket-not-found"),
        refused("GET", "/v1/locks/held?ticket=t-9", 400, "bad-parameter"),
        refused("GET", "/v1/locks/held?ticket=", 400, "bad-parameter"),
        refused("DELETE", "/v1/locks/held?ticket=nonsense", 400, "bad-parameter"),
        refused("DELETE", "/v1/locks/held", 400, "bad-parameter"),
        refused("GET", unknown + "&consistency=stale", 400, "unknown-parameter"),
        refused("GET", unknown + "&wait=5", 400, "bad-duration"),
        refused("GET", unknown + "&wait=61s", 422, "duration-out-of-range"),
        refused("GET", unknown + "&wait=1s", 400, "bad-parameter")
            .headers("Accept: text/event-stream"),
        refused("GET", unknown, 404, "ticket-not-found").headers("Accept: text/event-stream"),
        refused("GET", unknown, 406, "not-acceptable").headers("Accept: text/html"),
        refused("POST", acquire, 400, "bad-field").body("{\"keep\":1}"),
        refused("POST", acquire, 400, "bad-field").body("{\"queue_ttl\":\"5s\"}"),
        refused("POST", acquire, 400, "bad-duration").body("{\"keep\":true,\"queue_ttl\":5}"),
        refused("POST", acquire, 422, "duration-out-of-range")
            .body("{\"keep\":true,\"queue_ttl\":\"999ms\"}"),
        refused("POST", acquire, 422, "duration-out-of-range")
            .body("{\"keep\":true,\"queue_ttl\":\"25h\"}"),
        refused("POST", acquire, 423, "lock-held").body("{\"keep\":false}"),
        success("POST", acquire, 202)
            .body("{\"keep\":true,\"wait\":\"10ms\",\"queue_ttl\":\"1s\"}"),
        success("POST", "/v1/locks/free:acquire", 200).body("{\"keep\":true}"));
  }

  @ParameterizedTest
  @MethodSource("rows")
  void requestReturnsItsStatus(Row row) throws Exception {
    row.check(http);
  }

  @Test
  void pollReturnsTheGrantWhenTheLockIsReleased() throws Exception {
    long token = hold("a");
    String ticket = queue("a");
    String next = queue("a");
    JsonNode waiting = http.get(next + "&wait=50ms").json();
    assertEquals("queued", waiting.get("state").asText());
    assertEquals(2, waiting.get("position").asInt());
    assertTrue(waiting.get("expires_in_ms").asLong() > 50_000);
    release("a", token);
    Response granted = http.get(ticket + "&wait=20s");
    assertEquals(200, granted.status(), granted.text());
    assertEquals("held", granted.json().get("state").asText());
    assertEquals(15_000, granted.json().get("ttl_ms").asInt());
    assertEquals(1, http.get(next).json().get("position").asInt());
    release("a", granted.json().get("token").asLong());
    assertEquals(410, http.get(ticket).status(), "the grant of the ticket has ended");
    assertEquals(200, http.get(next).status());
  }

  @Test
  void waitingPollReturnsWhenTheLockIsGranted() throws Exception {
    long token = hold("w");
    String ticket = queue("w");
    try (RawHttpClient.Connection poll = http.connect()) {
      poll.send("GET", ticket + "&wait=20s", new byte[0]);
      Waiting.until("the poll waits", () -> node.coordinator.openRequests().lockWaits() == 1);
      release("w", token);
      assertEquals("held", poll.answer(false).json().get("state").asText());
    }
    Waiting.until("all waits have ended", () -> node.coordinator.openRequests().lockWaits() == 0);
  }

  @Test
  void ticketExpiresOnlyWhenItIsNotPolled() throws Exception {
    hold("d");
    Response queued = acquire("d", "{\"keep\":true,\"queue_ttl\":\"1s\"}");
    String ticket = queued.header("Location");
    Response polled = http.get(ticket + "&wait=1500ms");
    assertEquals(202, polled.status(), "a waiting poll keeps the ticket: " + polled.text());
    Waiting.until("the ticket has expired", () -> queueLength("d") == 0);
    Response ended = http.get(ticket);
    assertEquals(410, ended.status());
    assertEquals("ticket-ended", ended.json().get("code").asText());
  }

  @Test
  void deleteOfATicketCancelsItOrReleasesItsGrant() throws Exception {
    long token = hold("l");
    String first = queue("l");
    String second = queue("l");
    assertEquals("left", http.delete(first).json().get("state").asText());
    assertEquals(410, http.delete(first).status());
    assertEquals(410, http.get(first).status());
    release("l", token);
    assertEquals("released", http.delete(second).json().get("state").asText());
    assertEquals("free", http.get("/v1/locks/l").json().get("state").asText());
  }

  @Test
  void acquireWithATicketMayWaitFirst() throws Exception {
    long token = hold("f");
    try (RawHttpClient.Connection waiter = http.connect()) {
      byte[] body = "{\"keep\":true,\"wait\":\"20s\"}".getBytes(StandardCharsets.UTF_8);
      waiter.send("POST", "/v1/locks/f:acquire", body);
      Waiting.until("the request waits", () -> queueLength("f") == 1);
      release("f", token);
      Response granted = waiter.answer(false);
      assertEquals(200, granted.status(), granted.text());
    }
    Response queued = acquire("f", "{\"keep\":true,\"wait\":\"50ms\"}");
    assertEquals(
        202, queued.status(), "a ticket is returned instead of status 423: " + queued.text());
    assertNotNull(queued.header("Location"));
  }

  /** No client knows the ticket, so the lock must not be granted to it. */
  @Test
  void ticketIsCanceledWhenItsClientDisconnectsBeforeTheResponse() throws Exception {
    long token = hold("g");
    try (RawHttpClient.Connection closing = http.connect()) {
      byte[] body = "{\"keep\":true,\"wait\":\"20s\"}".getBytes(StandardCharsets.UTF_8);
      closing.send("POST", "/v1/locks/g:acquire", body);
      Waiting.until("the request waits", () -> queueLength("g") == 1);
    }
    Waiting.until("the ticket is canceled", () -> queueLength("g") == 0);
    release("g", token);
    assertEquals("free", http.get("/v1/locks/g").json().get("state").asText());
  }

  /** Contract: with {@code keep}, a waiter has a durable ticket that outlives connections. */
  @Test
  void ticketOutlivesOtherWaitsOfItsLease() throws Exception {
    long token = hold("o");
    String lease = http.post("/v1/leases", "{\"ttl\":\"10m\"}").json().get("id").asText();
    String plain = "{\"lease\":\"" + lease + "\",\"wait\":\"20s\"}";
    String ticket;
    try (RawHttpClient.Connection closing = http.connect()) {
      closing.send("POST", "/v1/locks/o:acquire", plain.getBytes(StandardCharsets.UTF_8));
      Waiting.until("the request waits", () -> queueLength("o") == 1);
      ticket = acquire("o", "{\"lease\":\"" + lease + "\",\"keep\":true}").header("Location");
    }
    Waiting.until("all waits have ended", () -> node.coordinator.openRequests().lockWaits() == 0);
    Response expired = acquire("o", "{\"lease\":\"" + lease + "\",\"wait\":\"50ms\"}");
    assertEquals(423, expired.status(), expired.text());
    assertTrue(
        ticket.endsWith(expired.json().get("ticket").asText()),
        "the refusal names the ticket of the lease");
    assertEquals(202, http.get(ticket).status());
    release("o", token);
    assertEquals("held", http.get(ticket + "&wait=20s").json().get("state").asText());
  }

  @Test
  void retryWithAKeyReturnsTheStateOfTheTicket() throws Exception {
    long token = hold("k");
    String body = "{\"keep\":true,\"wait\":\"20s\"}";
    String key = "Idempotency-Key: kept";
    try (RawHttpClient.Connection closing = http.connect()) {
      closing.send("POST", "/v1/locks/k:acquire", body.getBytes(StandardCharsets.UTF_8), key);
      Waiting.until("the request waits", () -> queueLength("k") == 1);
    }
    try (RawHttpClient.Connection retry = http.connect()) {
      retry.send("POST", "/v1/locks/k:acquire", body.getBytes(StandardCharsets.UTF_8), key);
      Waiting.until("the retry waits", () -> node.coordinator.openRequests().lockWaits() > 0);
      assertEquals(1, queueLength("k"), "the retry gets no second ticket");
      release("k", token);
      Response granted = retry.answer(false);
      assertEquals(200, granted.status(), granted.text());
      assertEquals("true", granted.header("Idempotency-Replayed"));
      release("k", granted.json().get("token").asLong());
      assertEquals(410, acquire("k", body, key).status());
    }
  }

  @Test
  void ticketCanBeStreamed() throws Exception {
    long token = hold("s");
    String ticket = queue("s");
    try (RawHttpClient.Stream stream =
        new RawHttpClient.Stream(http.connect(), ticket, "Accept: text/event-stream")) {
      assertEquals(200, stream.head().status());
      String queued = stream.next();
      assertTrue(queued.startsWith("event: queued\ndata: {\"state\":\"queued\""), queued);
      release("s", token);
      String held = stream.next();
      assertTrue(held.startsWith("event: held\ndata: {\"state\":\"held\""), held);
      assertThrows(EOFException.class, stream::next);
    }
  }

  @Test
  void streamReportsTheEndOfItsTicket() throws Exception {
    hold("x");
    String ticket = queue("x");
    try (RawHttpClient.Stream stream =
        new RawHttpClient.Stream(http.connect(), ticket, "Accept: text/event-stream")) {
      stream.next();
      assertEquals(200, http.delete(ticket).status());
      String ended = stream.next();
      assertTrue(ended.startsWith("event: ended\ndata: {\"code\":\"ticket-ended\""), ended);
      assertThrows(EOFException.class, stream::next);
    }
  }

  @Test
  void candidateCanHaveATicket() throws Exception {
    String campaign = "/v1/elections/a%2Fb:campaign";
    String token = http.post(campaign, "{\"ttl\":\"60s\"}").json().get("token").asText();
    Response queued = http.post(campaign, "{\"keep\":true,\"value\":\"me\"}");
    assertEquals(202, queued.status(), queued.text());
    String location = queued.header("Location");
    assertTrue(location.startsWith("/v1/elections/a%2Fb?ticket=t-"), location);
    http.post("/v1/elections/a%2Fb:resign", "{\"token\":" + token + "}");
    assertEquals("elected", http.get(location + "&wait=20s").json().get("state").asText());
    assertEquals("released", http.delete(location).json().get("state").asText());
    assertEquals(404, http.get("/v1/elections/a%2Fb").status());
  }
}
