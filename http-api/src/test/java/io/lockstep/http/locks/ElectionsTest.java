package io.lockstep.http.locks;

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
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests elections over HTTP, on one node. */
class ElectionsTest {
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

  private static Response call(String name, String verb, String body) throws Exception {
    return http.post("/v1/elections/" + name + ":" + verb, body);
  }

  private static JsonNode win(String name, String owner) throws Exception {
    Response won =
        call(
            name,
            "campaign",
            "{\"ttl\":\"30s\",\"owner\":\"" + owner + "\",\"value\":\"at " + owner + "\"}");
    assertEquals(200, won.status(), won.text());
    assertEquals("elected", won.json().get("state").asText());
    return won.json();
  }

  private static RawHttpClient.Connection startCampaign(String name, String owner, int priority)
      throws Exception {
    RawHttpClient.Connection connection = http.connect();
    String body =
        "{\"wait\":\"20s\",\"owner\":\"%s\",\"value\":\"at %s\",\"priority\":%d}"
            .formatted(owner, owner, priority);
    connection.send(
        "POST", "/v1/elections/" + name + ":campaign", body.getBytes(StandardCharsets.UTF_8));
    return connection;
  }

  private static JsonNode election(String name) throws Exception {
    return http.get("/v1/elections/" + name).json();
  }

  private static void awaitCandidates(String name, int count) {
    Waiting.until(
        count + " candidates wait", () -> election(name).get("queue_length").asInt() == count);
  }

  private static String token(JsonNode won) {
    return "\"token\":" + won.get("token").asText();
  }

  @Test
  void tokenInQuotesRenewsAndResigns() throws Exception {
    String quoted = "{\"token\":\"" + win("quoted", "n1").get("token").asText() + "\"}";
    assertEquals(200, call("quoted", "renew", quoted).status());
    assertEquals(200, call("quoted", "resign", quoted).status());
    assertEquals("election-vacant", election("quoted").get("code").asText());
  }

  @Test
  void holderOfAnElectionPublishesValuesAndResigns() throws Exception {
    Response vacant = http.get("/v1/elections/w");
    assertEquals(404, vacant.status());
    assertEquals("election-vacant", vacant.json().get("code").asText());
    JsonNode won = win("w", "n1");
    JsonNode seen = election("w");
    assertEquals("at n1", seen.get("value").asText());
    assertEquals(won.get("token"), seen.get("token"));
    assertEquals("n1", seen.get("owner").asText());
    String lease = won.get("lease").asText();
    JsonNode attached = http.get("/v1/leases/" + lease + "?attached").json();
    assertEquals("w", attached.get("elections").get(0).asText());
    assertEquals(0, attached.get("locks").size());
    assertEquals(200, call("w", "renew", "{" + token(won) + "}").status());
    assertEquals(200, call("w", "proclaim", "{" + token(won) + ",\"value\":\"moved\"}").status());
    assertEquals("moved", election("w").get("value").asText());
    Response resigned = call("w", "resign", "{" + token(won) + "}");
    assertEquals(200, resigned.status());
    assertEquals("resigned", resigned.json().get("state").asText());
    assertEquals(
        200, call("w", "resign", "{" + token(won) + "}").status(), "a second resign succeeds");
    assertEquals(404, http.get("/v1/elections/w").status());
  }

  @Test
  void candidatesWaitByPriorityAndATransferChoosesOneByName() throws Exception {
    JsonNode won = win("c", "n1");
    try (RawHttpClient.Connection low = startCampaign("c", "n2", 0)) {
      awaitCandidates("c", 1);
      try (RawHttpClient.Connection high = startCampaign("c", "n3", 7)) {
        awaitCandidates("c", 2);
        JsonNode candidates = election("c").get("candidates");
        assertEquals("n3", candidates.get(0).get("owner").asText());
        assertEquals(7, candidates.get(0).get("priority").asInt());
        Response unknown = call("c", "transfer", "{" + token(won) + ",\"to\":\"n9\"}");
        assertEquals(404, unknown.status());
        assertEquals("candidate-not-found", unknown.json().get("code").asText());
        Response transferred = call("c", "transfer", "{" + token(won) + ",\"to\":\"n2\"}");
        assertEquals(200, transferred.status(), transferred.text());
        assertEquals("n2", transferred.json().get("owner").asText());
        assertFalse(
            transferred.json().has("token"),
            "the candidate gets its token when its connection is confirmed");
        JsonNode second = low.answer(false).json();
        assertTrue(second.get("token").asLong() > won.get("token").asLong());
        assertEquals("at n2", election("c").get("value").asText());
        assertEquals(200, call("c", "resign", "{" + token(second) + "}").status());
        assertEquals("elected", high.answer(false).json().get("state").asText());
      }
    }
  }

  @Test
  void campaignInAHeldElectionReturnsTheHolder() throws Exception {
    JsonNode won = win("t", "n1");
    Response refused = call("t", "campaign", "{\"value\":\"mine\"}");
    assertEquals(423, refused.status());
    assertEquals(won.get("token"), refused.json().at("/holder/since_revision"));
    assertNull(refused.json().findValue("token"));
    Response proclaimed = call("t", "proclaim", "{\"token\":1,\"value\":\"mine\"}");
    assertEquals(409, proclaimed.status());
    assertEquals("not-holder", proclaimed.json().get("code").asText());
  }

  @Test
  void staleReadReportsHowLongTheGrantIsSafe() throws Exception {
    win("st", "n1");
    assertFalse(http.get("/v1/elections/st").json().has("safe_for_ms"));
    JsonNode stale = http.get("/v1/elections/st?consistency=stale").json();
    long safe = stale.get("safe_for_ms").asLong();
    // A lease ends only at the end of its last millisecond.
    assertTrue(safe > 0 && safe <= stale.get("expires_in_ms").asLong() + 1, stale.toString());
  }

  @Test
  void watchReportsElectedValueAndVacantInOrder() throws Exception {
    JsonNode won = win("o/1", "n1");
    call("o/1", "proclaim", "{" + token(won) + ",\"value\":\"two\"}");
    call("o/1", "resign", "{" + token(won) + "}");
    String target = "/v1/watch/o/?prefix&kind=election&from=" + won.get("revision").asLong();
    try (RawHttpClient.Stream stream =
        new RawHttpClient.Stream(http.connect(), target, "Accept: application/x-ndjson")) {
      assertEquals("elected at n1", nextEvent(stream));
      assertEquals("value two", nextEvent(stream));
      assertEquals("vacant -", nextEvent(stream));
    }
  }

  private static String nextEvent(RawHttpClient.Stream stream) throws Exception {
    JsonNode frame = stream.nextJson();
    while (!frame.has("events")) {
      frame = stream.nextJson();
    }
    JsonNode event = frame.get("events").get(0);
    return event.get("type").asText()
        + " "
        + (event.has("value") ? event.get("value").asText() : "-");
  }

  @Test
  void invalidRequestIsRefused() throws Exception {
    assertEquals(400, call("b", "campaign", "{\"mode\":\"shared\"}").status());
    assertEquals(400, call("b", "campaign", "{\"priority\":\"high\"}").status());
    assertEquals(400, call("b", "campaign", "{\"priority\":3000000000}").status());
    assertEquals(400, call("b", "proclaim", "{\"token\":4}").status());
    assertEquals(400, call("b", "proclaim", "{\"value\":\"x\"}").status());
    assertEquals(400, call("b", "transfer", "{\"token\":4}").status());
    assertEquals(404, call("b", "acquire", "{}").status());
    assertEquals(400, http.delete("/v1/elections/b").status());
    assertEquals(409, call("b", "proclaim", "{\"token\":4,\"value\":\"x\"}").status());
    assertEquals(400, http.get("/v1/elections/b?past").status());
    assertEquals(422, call("", "campaign", "{}").status());
    assertEquals(404, http.get("/v1/elections/b").status());
  }
}
