package io.lockstep.http.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.Compaction;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.testing.Waiting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests long polls of a key: {@code ?since=R&wait=30s}. */
@Timeout(60)
class LongPollTest {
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

  private long put(String key, String value) throws Exception {
    return http.put("/v1/kv/" + key, value).json().get("revision").asLong();
  }

  /** Sends a long poll and returns once the poll is waiting on the node. */
  private RawHttpClient.Connection startPoll(String target) throws Exception {
    RawHttpClient.Connection connection = http.connect();
    connection.send("GET", target, new byte[0]);
    Waiting.until("the poll waits", () -> node.http.stats().watches() == 1);
    return connection;
  }

  @Test
  void earlierChangeIsReturnedAtOnce() throws Exception {
    long first = put("k", "a");
    long second = put("k", "b");
    Response changed = http.get("/v1/kv/k?wait=30s&since=" + first);
    assertEquals(200, changed.status());
    assertEquals("b", changed.json().get("value").asText());
    assertEquals("\"" + second + "\"", changed.header("ETag"));
    assertEquals("b", http.get("/v1/kv/k?raw&since=" + first).text());
  }

  @Test
  void pollReturnsWhenTheKeyChanges() throws Exception {
    long revision = put("k", "a");
    try (RawHttpClient.Connection poll = startPoll("/v1/kv/k?wait=30s&since=" + revision)) {
      put("other", "x");
      put("k", "b");
      Response changed = poll.answer(false);
      assertEquals(200, changed.status());
      assertEquals("b", changed.json().get("value").asText());
      assertTrue(changed.json().get("mod_revision").asLong() > revision);
    }
    Waiting.until("no poll waits", () -> node.http.stats().watches() == 0);
  }

  @Test
  void pollOfAMissingKeyReturnsWhenItIsCreated() throws Exception {
    long revision = put("other", "a");
    try (RawHttpClient.Connection poll = startPoll("/v1/kv/k?wait=30s&since=" + revision)) {
      put("k", "b");
      assertEquals(200, poll.answer(false).status());
    }
  }

  @Test
  void pollReturns404WhenTheKeyIsDeleted() throws Exception {
    long revision = put("k", "a");
    try (RawHttpClient.Connection poll = startPoll("/v1/kv/k?wait=30s&since=" + revision)) {
      http.delete("/v1/kv/k");
      Response deleted = poll.answer(false);
      assertEquals(404, deleted.status());
      assertEquals("key-not-found", deleted.json().get("code").asText());
      assertTrue(deleted.json().get("at_revision").asLong() > revision);
    }
    assertEquals(
        404,
        http.get("/v1/kv/k?since=" + revision).status(),
        "a later request sees the deletion too");
    long since = node.coordinator.view().revision();
    assertEquals(
        204, http.get("/v1/kv/k?since=" + since).status(), "no change after this revision");
  }

  @Test
  void pollWithoutAChangeReturnsOnlyTheRevision() throws Exception {
    long revision = put("k", "a");
    long latest = put("other", "a");
    Response unchanged = http.get("/v1/kv/k?wait=50ms&since=" + revision);
    assertEquals(204, unchanged.status());
    assertEquals("", unchanged.text());
    assertEquals(Long.toString(latest), unchanged.header("Lockstep-Revision"));
    assertEquals(204, http.get("/v1/kv/k?since=" + revision).status());
    assertEquals(0, node.http.stats().watches());
  }

  @Test
  void pollSinceAFutureRevisionGets410() throws Exception {
    long revision = put("k", "a");
    assertEquals(410, node.client().get("/v1/kv/k?wait=30s&since=" + (revision + 1)).status());
  }

  @Test
  void pollSinceACompactedRevisionWorksOnlyForAnExistingKey() throws Exception {
    put("gone", "a");
    long revision = put("there", "a");
    for (int i = 0; i < 20; i++) {
      put("filler", "x");
    }
    Compaction.keepRevisions(node, 1);
    Compaction.compactTo(node, revision + 5);
    Response compacted = http.get("/v1/kv/absent?wait=30s&since=" + revision);
    assertEquals(410, compacted.status(), compacted.text());
    assertEquals("compacted", compacted.json().get("code").asText());
    assertTrue(compacted.json().get("oldest_revision").asLong() > revision);
    assertEquals(204, http.get("/v1/kv/there?since=" + revision).status());
    assertEquals(200, http.get("/v1/kv/there?since=" + (revision - 1)).status());
  }

  @Test
  void pollEndsWhenItsClientDisconnects() throws Exception {
    startPoll("/v1/kv/k?wait=60s&since=1").close();
    Waiting.until("no poll waits", () -> node.http.stats().watches() == 0);
  }

  @Test
  void stoppingNodeRefusesPolls() throws Exception {
    try (RawHttpClient.Connection poll = startPoll("/v1/kv/k?wait=60s&since=1&consistency=stale")) {
      node.closeHttp();
      Response refused = poll.answer(false);
      assertEquals(503, refused.status());
      assertEquals("shutting-down", refused.json().get("code").asText());
    }
  }

  @Test
  void stalePollReportsTheAgeOfTheReturnedState() throws Exception {
    long revision = put("k", "a");
    try (RawHttpClient.Connection poll =
        startPoll("/v1/kv/k?wait=30s&consistency=stale&since=" + revision)) {
      put("k", "b");
      Response changed = poll.answer(false);
      assertEquals("stale", changed.header("Lockstep-Consistency"));
      assertTrue(Long.parseLong(changed.header("Lockstep-Staleness-Ms")) < 10_000);
    }
  }
}
