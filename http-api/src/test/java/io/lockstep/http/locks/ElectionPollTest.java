package io.lockstep.http.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.frontend.fixture.Compaction;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests long polls of an election: {@code ?since=R&wait=30s}. */
@Timeout(60)
class ElectionPollTest {
  private static final String ELECTION = "/v1/elections/e";

  private final HttpTestNode node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));
  private final RawHttpClient http = node.client();

  @AfterEach
  void stop() {
    node.close();
  }

  private long campaign(String value) throws IOException {
    String body = "{\"ttl\":\"1h\",\"value\":\"" + value + "\"}";
    return http.post(ELECTION + ":campaign", body).json().get("token").asLong();
  }

  private void resign(long token) throws IOException {
    assertEquals(200, http.post(ELECTION + ":resign", "{\"token\":" + token + "}").status());
  }

  private long putKey() throws IOException {
    return http.put("/v1/kv/e", "x").json().get("revision").asLong();
  }

  private RawHttpClient.Connection startPoll(long since) throws IOException {
    RawHttpClient.Connection connection = http.connect();
    connection.send("GET", ELECTION + "?wait=50s&since=" + since, new byte[0]);
    Waiting.until("the poll waits", () -> node.http.stats().watches() == 1);
    return connection;
  }

  private static void assertValue(String value, Response response) throws IOException {
    assertEquals(200, response.status(), response.text());
    assertEquals(value, response.json().get("value").asText());
  }

  private static void assertCode(String code, Response response) throws IOException {
    assertEquals(code, response.json().path("code").asText(), response.text());
  }

  private static long revisionOf(Response response) {
    return Long.parseLong(response.header("Lockstep-Revision"));
  }

  @Test
  void followerSeesTheWinnerItsNewValueAndTheVacancy() throws IOException {
    long token;
    Response seen;
    try (RawHttpClient.Connection poll = startPoll(putKey())) {
      token = campaign("a");
      seen = poll.answer(false);
      assertValue("a", seen);
    }
    try (RawHttpClient.Connection poll = startPoll(revisionOf(seen))) {
      http.post(ELECTION + ":proclaim", "{\"token\":" + token + ",\"value\":\"b\"}");
      seen = poll.answer(false);
      assertValue("b", seen);
    }
    try (RawHttpClient.Connection poll = startPoll(revisionOf(seen))) {
      resign(token);
      seen = poll.answer(false);
      assertCode("election-vacant", seen);
    }
    assertEquals(204, http.get(ELECTION + "?since=" + revisionOf(seen)).status());
    assertEquals(0, node.http.stats().watches());
  }

  @Test
  void earlierChangeIsReturnedAtOnce() throws IOException {
    long before = putKey();
    long token = campaign("a");
    assertValue("a", http.get(ELECTION + "?wait=50s&since=" + before));
    http.post(ELECTION + ":proclaim", "{\"token\":" + token + ",\"value\":\"b\"}");
    assertValue("b", http.get(ELECTION + "?wait=50s&since=" + token));
    long proclaimed = putKey();
    resign(token);
    assertCode("election-vacant", http.get(ELECTION + "?wait=50s&since=" + proclaimed));
  }

  @Test
  void successorIsReturnedWithoutAVacancy() throws IOException {
    long token = campaign("a");
    assertEquals(
        202, http.post(ELECTION + ":campaign", "{\"keep\":true,\"value\":\"b\"}").status());
    try (RawHttpClient.Connection poll = startPoll(token)) {
      resign(token);
      assertValue("b", poll.answer(false));
    }
  }

  @Test
  void candidatesRenewalsAndOtherObjectsAreNoChange() throws IOException {
    long token = campaign("a");
    assertEquals(202, http.post(ELECTION + ":campaign", "{\"keep\":true}").status());
    assertEquals(200, http.post(ELECTION + ":renew", "{\"token\":" + token + "}").status());
    assertEquals(200, http.post("/v1/locks/e:acquire", "{\"ttl\":\"1h\"}").status());
    assertEquals(200, http.post(ELECTION + "2:campaign", "{\"ttl\":\"1h\"}").status());
    long latest = putKey();
    Response unchanged = http.get(ELECTION + "?wait=50ms&since=" + token);
    assertEquals(204, unchanged.status());
    assertEquals(latest, revisionOf(unchanged));
  }

  @Test
  void pollSinceACompactedRevisionWorksOnlyIfTheWinnerIsNewer() throws IOException {
    long before = putKey();
    long token = campaign("a");
    for (int i = 0; i < 20; i++) {
      putKey();
    }
    Compaction.keepRevisions(node, 1);
    Compaction.compactGrantsTo(node, token + 5);
    assertValue("a", http.get(ELECTION + "?since=" + before));
    Response compacted = http.get(ELECTION + "?wait=50s&since=" + token);
    assertCode("compacted", compacted);
    long oldest = compacted.json().get("oldest_revision").asLong();
    assertEquals(204, http.get(ELECTION + "?since=" + (oldest - 1)).status());
  }

  @Test
  void wrongParametersAreRefused() throws IOException {
    for (String query : List.of("wait=1s", "since=0", "since=1&history")) {
      assertCode("bad-parameter", http.get(ELECTION + "?" + query));
    }
    assertCode("duration-out-of-range", http.get(ELECTION + "?since=1&wait=61s"));
    assertCode("cluster-mismatch", http.get(ELECTION + "?since=1&epoch=2"));
    assertCode("unknown-parameter", http.get("/v1/locks/e?since=1"));
  }
}
