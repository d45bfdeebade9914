package io.lockstep.http.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.testing.Waiting;
import java.io.EOFException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests durable tickets of semaphores over HTTP, on one node. */
class PermitTicketsTest {
  private static final String PATH = "/v1/semaphores/";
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

  private static Response acquire(String name, int permits, String otherFields, String... headers)
      throws Exception {
    String body = "{\"permits\":" + permits + ",\"limit\":5" + otherFields + "}";
    return http.post(PATH + name + ":acquire", body, headers);
  }

  /** Acquires permits, and returns the lease that holds them. */
  private static String hold(String name, int permits) throws Exception {
    Response held = acquire(name, permits, ",\"ttl\":\"10m\"");
    assertEquals(200, held.status(), held.text());
    return held.json().get("lease").asText();
  }

  /** Queues for permits, and returns the path at which the ticket is polled. */
  private static String queue(String name, int permits) throws Exception {
    Response queued = acquire(name, permits, ",\"keep\":true,\"ttl\":\"10m\",\"owner\":\"kept\"");
    assertEquals(202, queued.status(), queued.text());
    assertEquals("queued", queued.json().get("state").asText());
    String location = queued.header("Location");
    assertEquals(PATH + name + "?ticket=" + queued.json().get("ticket").asText(), location);
    return location;
  }

  private static void release(String name, String lease) throws Exception {
    Response released = http.post(PATH + name + ":release", "{\"lease\":\"" + lease + "\"}");
    assertEquals(200, released.status(), released.text());
  }

  private static JsonNode semaphore(String name) throws Exception {
    return http.get(PATH + name).json();
  }

  private static int queueLength(String name) throws Exception {
    return semaphore(name).get("queue_length").asInt();
  }

  private static void assertEnded(Response response) throws Exception {
    assertEquals(410, response.status(), response.text());
    assertEquals("ticket-ended", response.json().get("code").asText());
  }

  @Test
  void pollReturnsThePermitsWhenTheyAreGranted() throws Exception {
    String first = hold("a", 4);
    String big = queue("a", 3);
    String small = queue("a", 1);
    JsonNode waiting = http.get(small + "&wait=50ms").json();
    assertEquals(
        2,
        waiting.get("position").asInt(),
        "the waiters keep their order, though one permit is free");
    JsonNode queue = semaphore("a").get("queue");
    assertEquals(3, queue.get(0).get("permits").asInt());
    assertEquals("kept", queue.get(0).get("owner").asText());
    assertTrue(small.endsWith(queue.get(1).get("ticket").asText()));
    release("a", first);
    Response granted = http.get(big + "&wait=20s");
    assertEquals(200, granted.status(), granted.text());
    JsonNode held = granted.json();
    assertEquals("held", held.get("state").asText());
    assertEquals("a", held.get("name").asText());
    assertEquals(3, held.get("permits").asInt());
    assertEquals(5, held.get("limit").asInt());
    assertEquals(600_000, held.get("ttl_ms").asInt());
    assertEquals(1, http.get(small).json().get("permits").asInt());
    assertEquals(4, semaphore("a").get("permits_held").asInt());
    release("a", held.get("lease").asText());
    assertEnded(http.get(big));
  }

  @Test
  void waitingPollReturnsWhenThePermitsAreGranted() throws Exception {
    String first = hold("w", 5);
    String ticket = queue("w", 2);
    try (RawHttpClient.Connection poll = http.connect()) {
      poll.send("GET", ticket + "&wait=20s", new byte[0]);
      Waiting.until("the poll waits", () -> node.coordinator.openRequests().lockWaits() == 1);
      release("w", first);
      assertEquals(2, poll.answer(false).json().get("permits").asInt());
    }
  }

  @Test
  void ticketCanBeStreamed() throws Exception {
    String first = hold("s", 5);
    String ticket = queue("s", 2);
    try (RawHttpClient.Stream stream =
        new RawHttpClient.Stream(http.connect(), ticket, "Accept: text/event-stream")) {
      String queued = stream.next();
      assertTrue(queued.startsWith("event: queued\ndata: {\"state\":\"queued\""), queued);
      release("s", first);
      String held = stream.next();
      assertTrue(held.startsWith("event: held\ndata: {\"state\":\"held\""), held);
      assertTrue(held.contains("\"permits\":2,\"limit\":5,"), held);
      assertThrows(EOFException.class, stream::next);
    }
  }

  /**
   * A permit is free for the second ticket, but the first ticket blocks it until the first expires.
   */
  @Test
  void ticketThatIsNotPolledExpiresAndTheNextIsGranted() throws Exception {
    hold("d", 4);
    Response unpolled = acquire("d", 3, ",\"keep\":true,\"queue_ttl\":\"1s\"");
    String next = queue("d", 1);
    Response granted = http.get(next + "&wait=20s");
    assertEquals(1, granted.json().get("permits").asInt(), granted.text());
    assertEnded(http.get(unpolled.header("Location")));
  }

  @Test
  void ticketEndsWithItsLease() throws Exception {
    hold("e", 5);
    String lease = http.post("/v1/leases", "{\"ttl\":\"10m\"}").json().get("id").asText();
    Response kept = acquire("e", 1, ",\"keep\":true,\"lease\":\"" + lease + "\"");
    assertEquals(1, queueLength("e"));
    assertEquals(200, http.delete("/v1/leases/" + lease).status());
    assertEquals(0, queueLength("e"));
    assertEnded(http.get(kept.header("Location")));
  }

  @Test
  void deleteOfATicketCancelsItOrReleasesItsPermits() throws Exception {
    String first = hold("l", 5);
    String waiting = queue("l", 1);
    String granted = queue("l", 2);
    assertEquals("left", http.delete(waiting).json().get("state").asText());
    assertEnded(http.delete(waiting));
    release("l", first);
    assertEquals(2, semaphore("l").get("permits_held").asInt());
    assertEquals("released", http.delete(granted).json().get("state").asText());
    assertEquals(0, semaphore("l").get("permits_held").asInt());
    assertEquals(400, http.delete(PATH + "l").status(), "the ticket is missing");
  }

  @Test
  void retryWithAKeyReturnsTheStateOfTheTicket() throws Exception {
    String first = hold("k", 5);
    String key = "Idempotency-Key: kept-permits";
    String fields = ",\"keep\":true,\"ttl\":\"10m\"";
    String ticket = acquire("k", 2, fields, key).header("Location");
    Response again = acquire("k", 2, fields, key);
    assertEquals(202, again.status(), again.text());
    assertEquals(ticket, again.header("Location"));
    assertEquals(1, queueLength("k"), "the retry gets no second ticket");
    release("k", first);
    Response granted = acquire("k", 2, fields, key);
    assertEquals(200, granted.status(), granted.text());
    assertEquals("true", granted.header("Idempotency-Replayed"));
    assertEquals(2, granted.json().get("permits").asInt());
    release("k", granted.json().get("lease").asText());
    assertEquals(410, acquire("k", 2, fields, key).status());
  }

  /** No client knows the ticket, so it must not be granted permits. */
  @Test
  void ticketIsCanceledWhenItsClientDisconnectsBeforeTheResponse() throws Exception {
    hold("g", 5);
    try (RawHttpClient.Connection closing = http.connect()) {
      byte[] body = "{\"limit\":5,\"keep\":true,\"wait\":\"20s\"}".getBytes(StandardCharsets.UTF_8);
      closing.send("POST", PATH + "g:acquire", body);
      Waiting.until("the ticket waits", () -> queueLength("g") == 1);
    }
    Waiting.until("the ticket is canceled", () -> queueLength("g") == 0);
  }

  @Test
  void ticketIsValidOnlyForItsSemaphore() throws Exception {
    hold("o", 5);
    String ticket = queue("o", 1).substring((PATH + "o").length());
    assertEquals(404, http.get("/v1/locks/o" + ticket).status());
    assertEquals(404, http.get(PATH + "other" + ticket).status());
    assertEquals(404, http.delete("/v1/elections/o" + ticket).status());
    assertEquals(1, queueLength("o"));
  }
}
