package io.lockstep.http.watches;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.RawHttpClient.Stream;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.testing.Waiting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Contract (Watches): each change that advances the revision can be watched. */
class WatchKindsTest {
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

  private Stream stream(String target) throws Exception {
    return new Stream(http.connect(), target, "Accept: application/x-ndjson");
  }

  private Stream watch(String target) throws Exception {
    Stream stream = stream(target);
    assertEquals("progress", stream.nextJson().get("event").asText());
    return stream;
  }

  private long revision(Response response) throws Exception {
    assertTrue(response.status() < 300, response.text());
    return Long.parseLong(response.header("Lockstep-Revision"));
  }

  /** Returns the only event of the next change as JSON. */
  private static String nextEvent(Stream stream, long revision) throws Exception {
    JsonNode line = stream.nextJson();
    while (line.get("event").asText().equals("progress")) {
      line = stream.nextJson();
    }
    assertEquals(revision, line.get("revision").asLong(), line.toString());
    assertEquals(1, line.get("events").size(), line.toString());
    return line.get("events").get(0).toString();
  }

  @Test
  void reservationOfABlockIsReportedWithTheNextId() throws Exception {
    http.post("/v1/ids/order:next?count=1000", "");
    try (Stream single = watch("/v1/watch/order?kind=sequence");
        Stream prefix = watch("/v1/watch/?prefix&kind=sequence")) {
      http.post("/v1/ids/other:next", "");
      long first = revision(http.post("/v1/ids/order:next", ""));
      String reserved = "{\"type\":\"reserved\",\"sequence\":\"order\",\"next\":\"2002\"}";
      assertEquals(reserved, nextEvent(single, first));
      assertTrue(nextEvent(prefix, first - 1).contains("\"sequence\":\"other\""));
      assertEquals(reserved, nextEvent(prefix, first));
      assertEquals(
          first,
          revision(http.post("/v1/ids/order:next", "")),
          "the id is from the reserved block");
    }
  }

  @Test
  void advanceOfAFenceIsReported() throws Exception {
    try (Stream stream = watch("/v1/watch/s3?kind=fence")) {
      long advanced = revision(http.post("/v1/fences/s3:advance", "{\"token\":47}"));
      assertEquals(
          "{\"type\":\"advanced\",\"fence\":\"s3\",\"token\":47}", nextEvent(stream, advanced));
      http.post("/v1/fences/s3:advance", "{\"token\":47}");
      http.post("/v1/fences/s3:advance", "{\"token\":46}");
      long again = revision(http.post("/v1/fences/s3:advance", "{\"token\":48}"));
      assertEquals(advanced + 1, again);
      assertEquals(
          "{\"type\":\"advanced\",\"fence\":\"s3\",\"token\":48}", nextEvent(stream, again));
    }
  }

  @Test
  void changesOfAPeriodAreReported() throws Exception {
    try (Stream stream = watch("/v1/watch/night?prefix&kind=once")) {
      Response lost = claim("21");
      assertEquals(periodEvent("claimed", "21", lost), nextEvent(stream, revision(lost)));
      Response ended = http.delete("/v1/leases/" + lost.json().get("lease").asText());
      assertEquals(revision(lost) + 1, revision(ended));
      assertEquals(periodEvent("freed", "21", lost), nextEvent(stream, revision(ended)));
      Response next = claim("21");
      assertEquals(periodEvent("claimed", "21", next), nextEvent(stream, revision(next)));
      String token = "{\"token\":" + next.json().get("token") + "}";
      long done = revision(http.post("/v1/once/nightly:done", token));
      assertEquals(periodEvent("done", "21", next), nextEvent(stream, done));
      assertEquals(
          done, revision(http.post("/v1/once/nightly:done", token)), "a second call has no effect");
      Response other = claim("22");
      assertEquals(done + 1, revision(other));
      assertEquals(periodEvent("claimed", "22", other), nextEvent(stream, done + 1));
    }
  }

  private Response claim(String period) throws Exception {
    return http.post("/v1/once/nightly:claim", "{\"period\":\"" + period + "\",\"ttl\":\"1h\"}");
  }

  private static String periodEvent(String type, String period, Response claim) throws Exception {
    return "{\"type\":\"%s\",\"once\":\"nightly\",\"period\":\"%s\",\"token\":%s}"
        .formatted(type, period, claim.json().get("token"));
  }

  /**
   * A client waits for another client to finish a task, using watches that begin with the current
   * state.
   */
  @Test
  void clientCanWaitForTheEndOfAPeriod() throws Exception {
    Response claim = claim("21");
    String lease = claim.json().get("lease").asText();
    String running = "{\"type\":\"running\",\"lease\":\"" + lease + "\"}";
    try (Stream work = stream("/v1/watch/nightly?kind=once&initial");
        Stream leases = stream("/v1/watch/" + lease + "?kind=lease&initial")) {
      assertEquals(periodEvent("claimed", "21", claim), work.nextJson().at("/items/0").toString());
      assertEquals(running, leases.nextJson().at("/items/0").toString());
      assertEquals("synced", work.nextJson().get("event").asText());
      assertEquals("synced", leases.nextJson().get("event").asText());
      String token = "{\"token\":" + claim.json().get("token") + "}";
      long done = revision(http.post("/v1/once/nightly:done", token));
      assertEquals(periodEvent("done", "21", claim), nextEvent(work, done));
      assertEquals(running.replace("running", "released"), nextEvent(leases, done));
    }
  }

  @Test
  void endOfALeaseWithKeysIsReported() throws Exception {
    String lease = http.post("/v1/leases", "{\"ttl\":\"15s\"}").json().get("id").asText();
    String idle = http.post("/v1/leases", "{\"ttl\":\"15s\"}").json().get("id").asText();
    http.put("/v1/kv/nodes/1?lease=" + lease, "up");
    try (Stream single = watch("/v1/watch/" + lease + "?kind=lease");
        Stream prefix = watch("/v1/watch/?prefix&kind=lease")) {
      http.delete("/v1/leases/" + idle);
      long ended = revision(http.delete("/v1/leases/" + lease));
      String revoked = "{\"type\":\"revoked\",\"lease\":\"" + lease + "\"}";
      assertEquals(revoked, nextEvent(single, ended));
      assertEquals(revoked, nextEvent(prefix, ended));
    }
  }

  @Test
  void addedAndRemovedMembersAreReported() throws Exception {
    try (Stream prefix = watch("/v1/watch/?prefix&kind=member");
        Stream single = watch("/v1/watch/n4?kind=member")) {
      long before = node.coordinator.view().revision();
      Response added =
          http.post(
              "/v1/cluster/members",
              "{\"id\":\"n4\",\"peer\":\"127.0.0.1:9000\",\"client\":\"http://h:1\","
                  + "\"storage_id\":\"0123456789abcdef0123456789abcdef\"}");
      assertEquals(201, added.status(), added.text());
      String addedEvent =
          "{\"type\":\"added\",\"member\":\"n4\",\"role\":\"learner\","
              + "\"client\":\"http://h:1\"}";
      assertEquals(addedEvent, nextEvent(prefix, before + 1));
      assertEquals(addedEvent, nextEvent(single, before + 1));
      assertEquals(200, http.delete("/v1/cluster/members/n4").status());
      assertEquals(addedEvent.replace("added", "removed"), nextEvent(prefix, before + 2));
    }
  }

  @Test
  void addressOfANodeIsStoredWithoutANewRevision() throws Exception {
    Waiting.until(
        "the node has announced its address",
        () -> node.coordinator.view().members().address(node.id) != null);
    assertEquals(1, node.coordinator.view().revision());
    assertEquals("http://n1", node.coordinator.view().members().address(node.id));
    assertEquals("http://n1", http.get("/v1/cluster").json().at("/members/0/client").asText());
  }

  @Test
  void unknownKindIsRefusedWithTheKnownOnes() throws Exception {
    Response refused = http.get("/v1/watch/a?kind=latch");
    assertEquals(400, refused.status());
    assertTrue(
        refused
            .json()
            .get("detail")
            .asText()
            .endsWith(
                "is one of key, lock, election, semaphore, lease, fence, sequence, once,"
                    + " member, shard"),
        refused.text());
    assertEquals(422, http.get("/v1/watch/?kind=fence").status(), "a fence without a name");
  }
}
