package io.lockstep.http.locks;

import static io.lockstep.http.fixture.Row.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.Row;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests forced releases of locks, and the history of locks, over HTTP on one node. */
class ForceReleaseTest {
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

  private static long acquire(String name, String owner) throws Exception {
    Response held = http.post("/v1/locks/" + name + ":acquire", "{\"owner\":\"" + owner + "\"}");
    assertEquals(200, held.status(), held.text());
    return held.json().get("token").asLong();
  }

  private static Response call(String name, String verb, long token) throws Exception {
    return http.post("/v1/locks/" + name + ":" + verb, "{\"token\":" + token + "}");
  }

  static List<Row> rows() {
    String lock = "/v1/locks/free";
    return List.of(
        refused("DELETE", lock, 400, "bad-parameter"),
        refused("DELETE", lock + "?force=true", 400, "bad-parameter"),
        refused("DELETE", lock + "?force=true&reason=", 400, "bad-parameter"),
        refused("DELETE", lock + "?force=false&reason=x", 400, "bad-parameter"),
        refused("DELETE", lock + "?force=yes&reason=x", 400, "bad-parameter"),
        refused("DELETE", lock + "?force&reason=x&token=0", 400, "bad-parameter"),
        refused("DELETE", lock + "?force&reason=x&lease=7", 400, "bad-parameter"),
        refused("DELETE", lock + "?force&reason=x&why=y", 400, "unknown-parameter"),
        refused("DELETE", lock + "?force&reason=" + "x".repeat(257), 422, "not-allowed"),
        refused("DELETE", lock + "?force&reason=x", 400, "bad-parameter"),
        refused("DELETE", lock + "?force&reason=x&token=1", 409, "not-holder"),
        refused("DELETE", "/v1/locks/?force&reason=x", 422, "name-length"),
        refused("GET", lock + "?history=yes", 400, "bad-parameter"));
  }

  @ParameterizedTest
  @MethodSource("rows")
  void invalidRequestIsRefused(Row row) throws Exception {
    Response response = http.call(row.method(), row.target(), row.body());
    assertEquals(row.status(), response.status(), response.text());
    assertEquals(row.code(), response.json().get("code").asText());
  }

  @Test
  void formerHolderIsRefusedAfterAForcedRelease() throws Exception {
    long token = acquire("a", "victim");
    Response forced = http.force("/v1/locks/a?force=true&reason=host%20is%20gone");
    assertEquals(200, forced.status(), forced.text());
    assertEquals("forced", forced.json().get("state").asText());
    assertEquals(token, forced.json().get("token").asLong());
    for (String verb : List.of("renew", "release")) {
      Response lost = call("a", verb, token);
      assertEquals(409, lost.status(), verb);
      assertEquals("grant-lost", lost.json().get("code").asText());
    }
    Response stale = http.put("/v1/kv/guarded", "x", "If-Lock: a;token=" + token);
    assertEquals(412, stale.status());
    assertEquals("stale-token", stale.json().get("code").asText());
    assertEquals("free", http.get("/v1/locks/a").json().get("state").asText());
  }

  @Test
  void forcedElectionGoesToTheNextCandidate() throws Exception {
    http.post("/v1/elections/e:campaign", "{\"owner\":\"hung\"}");
    http.post("/v1/elections/e:campaign", "{\"owner\":\"next\",\"keep\":true}");
    assertEquals(200, http.force("/v1/elections/e?force&reason=stuck").status());
    assertEquals("next", http.get("/v1/elections/e").json().get("owner").asText());
    JsonNode history = http.get("/v1/elections/e?history").json();
    assertEquals("stuck", history.at("/history/0/reason").asText());
  }

  @Test
  void forcedSemaphoreLosesOnlyTheHolderWithTheToken() throws Exception {
    JsonNode token = http.post("/v1/semaphores/s:acquire", "{\"limit\":2}").json().get("token");
    http.post("/v1/semaphores/s:acquire", "{\"limit\":2}");
    assertEquals(200, http.delete("/v1/semaphores/s?force&reason=x&token=" + token).status());
    assertEquals(1, http.get("/v1/semaphores/s").json().get("permits_free").asInt());
  }

  @Test
  void reasonIsInTheHistoryAndInTheWatch() throws Exception {
    long released = acquire("h", "one");
    call("h", "release", released);
    long token = acquire("h", "two");
    try (RawHttpClient.Stream watch =
        new RawHttpClient.Stream(
            http.connect(),
            "/v1/watch/h?kind=lock&from=" + (token + 1),
            "Accept: application/x-ndjson")) {
      http.delete("/v1/locks/h?force&reason=stuck&token=" + token);
      JsonNode frame = watch.nextJson();
      while (!frame.has("events")) {
        frame = watch.nextJson();
      }
      JsonNode event = frame.get("events").get(0);
      assertEquals("forced", event.get("type").asText());
      assertEquals("stuck", event.get("reason").asText());
      assertEquals(token, event.get("token").asLong());
    }
    JsonNode history = http.get("/v1/locks/h?history").json().get("history");
    assertEquals(2, history.size());
    assertEquals("released", history.get(0).get("end").asText());
    assertEquals("one", history.get(0).get("owner").asText());
    assertEquals("forced", history.get(1).get("end").asText());
    assertEquals("stuck", history.get(1).get("reason").asText());
    assertEquals(token, history.get(1).get("token").asLong());
    assertTrue(history.get(1).get("held_for_ms").asLong() >= 0);
    assertTrue(http.get("/v1/locks/never?history").json().get("history").isEmpty());
  }

  /** A retry with the same idempotency key returns the first result and releases no later grant. */
  @Test
  void retriedForcedReleaseDoesNotAffectTheNextHolder() throws Exception {
    long first = acquire("r", "one");
    String target = "/v1/locks/r?force=true&reason=x";
    assertEquals(200, http.delete(target, "Idempotency-Key: force-1").status());
    long second = acquire("r", "two");
    Response again = http.delete(target, "Idempotency-Key: force-1");
    assertEquals("true", again.header("Idempotency-Replayed"));
    assertEquals(first, again.json().get("token").asLong());
    Response other = http.delete(target + "&token=" + first);
    assertEquals(409, other.status());
    assertEquals(second, other.json().at("/holder/since_revision").asLong());
    assertEquals(200, call("r", "renew", second).status());
  }

  @Test
  void leaseRenewalsReportAForcedRelease() throws Exception {
    JsonNode lease = http.post("/v1/leases", "{\"ttl\":\"1h\"}").json().get("id");
    Response grant = http.post("/v1/locks/reported:acquire", "{\"lease\":" + lease + "}");
    String renew = "/v1/leases/" + lease.asText() + ":renew";
    JsonNode before = http.post(renew, "").json();
    assertEquals("[]", before.get("lost").toString());
    assertEquals(1, before.get("grants_held").asInt());
    assertEquals(200, http.force("/v1/locks/reported?force&reason=x").status());
    String lost =
        "[{\"kind\":\"lock\",\"name\":\"reported\",\"token\":" + grant.json().get("token") + "}]";
    JsonNode bulk = http.post("/v1/leases:renew", "{\"ids\":[" + lease + "]}").json();
    for (JsonNode renewal : List.of(bulk.at("/results/0"), http.post(renew, "").json())) {
      assertEquals(lost, renewal.get("lost").toString());
      assertEquals(0, renewal.get("grants_held").asInt());
      assertTrue(renewal.path("lost_incomplete").isMissingNode());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "/v1/locks/three | {} | {'mode':'shared','keep':true}",
        "/v1/semaphores/three | {'limit':3,'permits':3} | {'limit':3,'keep':true}"
      })
  void tokenOrLeaseEndsOnlyOneOfThreeGrantsThatWereMadeTogether(
      String target, String blocker, String waiter) throws Exception {
    JsonNode first = http.post(target + ":acquire", blocker.replace('\'', '"')).json();
    for (int i = 0; i < 3; i++) {
      assertEquals(202, http.post(target + ":acquire", waiter.replace('\'', '"')).status());
    }
    http.post(target + ":release", "{\"token\":" + first.get("token") + "}");
    JsonNode holders = http.get(target).json().get("holders");
    List<String> leases = new ArrayList<>(holders.findValuesAsText("lease"));
    String force = target + "?force&reason=x";

    Response byLease = http.delete(force + "&lease=" + leases.removeLast());
    Response byToken = http.delete(force + "&token=" + holders.get(1).get("token"));
    leases.removeLast();

    assertEquals(1, byLease.json().path("holders").asInt(), byLease.text());
    assertEquals(1, byToken.json().path("holders").asInt(), byToken.text());
    assertEquals(leases, http.get(target).json().get("holders").findValuesAsText("lease"));
  }
}
