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

/** Tests shared locks over HTTP, on one node. */
class SharedLocksTest {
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
    return http.post("/v1/locks/" + name + ":acquire", body, headers);
  }

  private static JsonNode share(String name) throws Exception {
    Response response = acquire(name, "{\"mode\":\"shared\",\"ttl\":\"30s\",\"owner\":\"r\"}");
    assertEquals(200, response.status(), response.text());
    assertEquals("shared", response.json().get("mode").asText());
    return response.json();
  }

  private static RawHttpClient.Connection startAcquire(String name, String body) throws Exception {
    RawHttpClient.Connection connection = http.connect();
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    connection.send("POST", "/v1/locks/" + name + ":acquire", bytes);
    return connection;
  }

  private static JsonNode lock(String name) throws Exception {
    return http.get("/v1/locks/" + name).json();
  }

  private static void awaitQueue(String name, int length) {
    Waiting.until(
        "the queue length is " + length, () -> lock(name).get("queue_length").asInt() == length);
  }

  private static Response call(String verb, String name, String field, String value)
      throws Exception {
    return http.post("/v1/locks/" + name + ":" + verb, "{\"" + field + "\":" + value + "}");
  }

  private static String quoted(JsonNode grant) {
    return '"' + grant.get("lease").asText() + '"';
  }

  @Test
  void sharedLockShowsAllHolders() throws Exception {
    JsonNode first = share("s");
    JsonNode second = share("s");
    JsonNode shown = lock("s");
    assertEquals("held", shown.get("state").asText());
    assertEquals("shared", shown.get("mode").asText());
    assertEquals(2, shown.get("holder_count").asInt());
    assertFalse(shown.has("token"), "a shared lock has no single token");
    assertEquals(first.get("token"), shown.get("holders").get(0).get("token"));
    assertEquals(second.get("lease"), shown.get("holders").get(1).get("lease"));
    Response refused = acquire("s", "{}");
    assertEquals(423, refused.status());
    assertTrue(refused.json().get("retry_after_ms").asLong() > 20_000);
    assertEquals(200, call("release", "s", "token", first.get("token").asText()).status());
    assertEquals(200, call("release", "s", "lease", quoted(second)).status());
    assertEquals("exclusive", acquire("s", "{}").json().get("mode").asText());
  }

  @Test
  void readersBehindAWriterAreGrantedTheLockTogether() throws Exception {
    JsonNode first = share("q");
    try (RawHttpClient.Connection writer = startAcquire("q", "{\"wait\":\"20s\"}")) {
      awaitQueue("q", 1);
      String reader = "{\"mode\":\"shared\",\"wait\":\"20s\"}";
      try (RawHttpClient.Connection firstReader = startAcquire("q", reader)) {
        awaitQueue("q", 2);
        try (RawHttpClient.Connection secondReader = startAcquire("q", reader)) {
          awaitQueue("q", 3);
          assertEquals("shared", lock("q").get("queue").get(2).get("mode").asText());
          assertEquals(200, call("release", "q", "lease", quoted(first)).status());
          String token = writer.answer(false).json().get("token").asText();
          assertEquals(200, call("release", "q", "token", token).status());
          String firstToken = firstReader.answer(false).json().get("token").asText();
          String secondToken = secondReader.answer(false).json().get("token").asText();
          assertNotEquals(firstToken, secondToken, "each grant has its own token");
          assertEquals(2, lock("q").get("holder_count").asInt());
          assertEquals(200, call("release", "q", "token", firstToken).status());
          assertEquals(200, call("release", "q", "token", secondToken).status());
        }
      }
    }
  }

  @Test
  void waitersWithTicketsGetTokensOfTheirOwn() throws Exception {
    JsonNode writer = acquire("q", "{}").json();
    String reader = "{\"mode\":\"shared\",\"keep\":true}";
    String firstTicket = acquire("q", reader).header("Location");
    String secondTicket = acquire("q", reader).header("Location");
    assertEquals(200, call("release", "q", "lease", quoted(writer)).status());
    String first = http.get(firstTicket).json().get("token").asText();
    String second = http.get(secondTicket).json().get("token").asText();

    assertEquals(200, call("release", "q", "token", first).status());

    assertEquals(412, http.put("/v1/kv/guarded", "x", "If-Lock: q;token=" + first).status());
    assertEquals(201, http.put("/v1/kv/guarded", "x", "If-Lock: q;token=" + second).status());
    assertEquals(200, call("release", "q", "token", second).status());
  }

  @Test
  void upgradeToExclusiveModeIsRefused() throws Exception {
    String lease = http.post("/v1/leases", "{\"ttl\":\"30s\"}").json().get("id").asText();
    String leaseField = ",\"lease\":\"" + lease + "\"}";
    assertEquals(200, acquire("u", "{\"mode\":\"shared\"" + leaseField).status());
    Response refused = acquire("u", "{\"mode\":\"exclusive\",\"wait\":\"1s\"" + leaseField);
    assertEquals(409, refused.status());
    assertEquals("mode-conflict", refused.json().get("code").asText());
    assertEquals("shared", refused.json().get("mode").asText());
    assertTrue(refused.json().get("detail").asText().contains("release"));
    assertEquals(400, acquire("u", "{\"mode\":\"upgrade\"}").status());
  }

  @Test
  void transactionCanRequireTheTokenOfASharedGrant() throws Exception {
    String token = share("t").get("token").asText();
    share("t");
    String txn =
        "{\"if\":[{\"lock\":\"t\",\"token\":"
            + token
            + "}],\"then\":[{\"put\":\"tk\",\"value\":\"1\"}]}";
    assertEquals(200, http.post("/v1/txn", txn).status());
    assertEquals(200, call("release", "t", "token", token).status());
    assertEquals(409, http.post("/v1/txn", txn).status());
  }
}
