package io.lockstep.http.ids;

import static io.lockstep.http.fixture.Row.refused;
import static io.lockstep.http.fixture.Row.success;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.LoneNode;
import io.lockstep.http.fixture.Row;
import io.lockstep.http.fixture.Trio;
import io.lockstep.testing.Waiting;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests sequences, fences and worker ids over HTTP. */
class IdsTest {
  @RegisterExtension static final LoneNode LONE = LoneNode.standard();

  @BeforeAll
  static void start() throws Exception {
    LONE.http().post("/v1/fences/seen:advance", "{\"token\":52}");
  }

  static List<Row> rows() {
    String longest = "n".repeat(1024);
    Row set = refused("POST", "/v1/ids/s:set", 400, "bad-field");
    Row advance = refused("POST", "/v1/fences/f:advance", 400, "bad-field");
    return List.of(
        success("POST", "/v1/ids/rows:next", 200),
        success("POST", "/v1/ids/rows:next", 200).body("{}"),
        success("POST", "/v1/ids/rows?verb=next&count=1000000", 200),
        success("POST", "/v1/ids/a/b:next?format=hlc&count=3", 200),
        success("POST", "/v1/ids/" + longest + ":next", 200),
        refused("POST", "/v1/ids/" + longest + "n:next", 422, "name-length"),
        refused("POST", "/v1/ids/:next", 422, "name-length"),
        refused("POST", "/v1/ids/rows:next?count=0", 400, "bad-parameter"),
        refused("POST", "/v1/ids/rows:next?count=1000001", 400, "bad-parameter"),
        refused("POST", "/v1/ids/rows:next?count=x", 400, "bad-parameter"),
        refused("POST", "/v1/ids/rows:next?format=uuid", 400, "bad-parameter"),
        refused("POST", "/v1/ids/rows:next?cuont=2", 400, "unknown-parameter"),
        refused("POST", "/v1/ids/rows:next", 400, "unknown-field").body("{\"count\":2}"),
        refused("POST", "/v1/ids/rows:skip", 404, "unknown-verb"),
        refused("POST", "/v1/ids/rows", 404, "unknown-verb"),
        refused("DELETE", "/v1/ids/rows", 405, "method-not-allowed"),
        refused("GET", "/v1/ids/never", 404, "name-not-found"),
        set.body("{}"),
        set.body("{\"next\":0}"),
        set.body("{\"max\":5,\"force\":true}"),
        refused("POST", "/v1/worker-ids/p:lease", 400, "bad-field")
            .body("{\"bits\":1,\"epoch_ms\":0}"),
        refused("POST", "/v1/worker-ids/p:lease", 400, "bad-field")
            .body("{\"bits\":1,\"counter_bits\":12}"),
        set.body("{\"max\":\"-1\"}"),
        set.body("{\"next\":\"1152921504606846976\"}"),
        success("POST", "/v1/ids/bigint:set", 200).body("{\"max\":\"9223372036854775807\"}"),
        refused("POST", "/v1/ids/s:set", 409, "sequence-bound").body("{\"next\":6,\"max\":5}"),
        refused("POST", "/v1/ids", 405, "method-not-allowed"),
        advance.body("{}"),
        advance.body("{\"token\":0}"),
        advance.body("{\"token\":\"47a\"}"),
        advance.body("{\"token\":9007199254740993}"),
        refused("POST", "/v1/fences/f:advance", 400, "unknown-field")
            .body("{\"token\":1,\"tokne\":2}"),
        refused("POST", "/v1/fences/f:advance?force", 400, "unknown-parameter")
            .body("{\"token\":1}"),
        refused("POST", "/v1/fences/seen:advance", 409, "stale-token").body("{\"token\":51}"),
        success("POST", "/v1/fences/seen:advance", 200).body("{\"token\":52}"),
        refused("POST", "/v1/fences/:advance", 422, "name-length").body("{\"token\":1}"),
        refused("POST", "/v1/fences/seen:lower", 404, "unknown-verb").body("{\"token\":1}"),
        refused("DELETE", "/v1/fences/seen", 405, "method-not-allowed"),
        refused("GET", "/v1/fences/", 422, "name-length"),
        success("GET", "/v1/fences/seen?consistency=stale", 200),
        success("GET", "/v1/fences/never", 200),
        success("POST", "/v1/worker-ids/rows:lease", 200).body("{\"bits\":1,\"ttl\":\"60s\"}"),
        success("POST", "/v1/worker-ids/rows:lease", 200).body("{\"bits\":1}"),
        refused("POST", "/v1/worker-ids/rows:lease", 429, "pool-exhausted").body("{\"bits\":1}"),
        refused("POST", "/v1/worker-ids/rows:lease", 409, "limit-differs").body("{\"bits\":10}"),
        refused("POST", "/v1/worker-ids/p:lease", 400, "bad-field").body("{}"),
        refused("POST", "/v1/worker-ids/p:lease", 400, "bad-field").body("{\"bits\":0}"),
        refused("POST", "/v1/worker-ids/p:lease", 422, "not-allowed").body("{\"bits\":17}"),
        refused("POST", "/v1/worker-ids/p:lease", 422, "ttl-out-of-range")
            .body("{\"bits\":3,\"ttl\":\"1ms\"}"),
        refused("POST", "/v1/worker-ids/p:lease", 400, "unknown-field")
            .body("{\"bits\":3,\"limit\":9}"),
        refused("POST", "/v1/worker-ids/p:take", 404, "unknown-verb").body("{\"bits\":3}"),
        refused("POST", "/v1/worker-ids/:lease", 422, "name-length").body("{\"bits\":3}"),
        refused("GET", "/v1/worker-ids/p", 405, "method-not-allowed"),
        refused("POST", "/v1/txn", 400, "bad-field")
            .body("{\"if\":[{\"fence\":\"seen\"}],\"then\":[]}"),
        refused("POST", "/v1/txn", 409, "conditions-false")
            .body("{\"if\":[{\"fence\":\"seen\",\"token\":51}],\"then\":[]}"),
        success("POST", "/v1/txn", 200)
            .body("{\"if\":[{\"fence\":\"seen\",\"token\":53,\"op\":\"<\"}],\"then\":[]}"),
        success("POST", "/v1/txn", 200)
            .body("{\"if\":[{\"fence\":\"never\",\"token\":0}],\"then\":[]}"));
  }

  @ParameterizedTest
  @MethodSource("rows")
  void requestReturnsItsStatus(Row row) throws Exception {
    row.check(LONE.http());
  }

  private static String nextOf(String sequence) throws Exception {
    return LONE.http().post("/v1/ids/" + sequence + ":next", "").json().path("first").asText();
  }

  @Test
  void raiseInsideTheLeadersBlockAppliesAndItsRepetitionLosesNoId() throws Exception {
    LONE.http().post("/v1/ids/raised:next?count=400", "");
    assertEquals("401", nextOf("raised"));
    JsonNode raised = LONE.http().post("/v1/ids/raised:set", "{\"next\":500}").json();
    assertTrue(raised.get("changed").asBoolean());
    assertEquals("802", nextOf("raised"), "the block up to 801 is dropped");
    LONE.http().post("/v1/ids/raised:set", "{\"next\":\"5000000001\"}");
    assertEquals("5000000001", nextOf("raised"));
    JsonNode again = LONE.http().post("/v1/ids/raised:set", "{\"next\":\"5000000001\"}").json();
    assertEquals("false", again.get("changed").asText());
    assertEquals("5000000002", nextOf("raised"));
  }

  @Test
  void sequenceGivesEachIdUpToItsMaximumAndThenRefuses() throws Exception {
    LONE.http().post("/v1/ids/bounded:set", "{\"max\":300}");
    assertEquals("1", nextOf("bounded"));
    refused("POST", "/v1/ids/bounded:next?count=300", 422, "ids-exhausted").check(LONE.http());
    JsonNode most = LONE.http().post("/v1/ids/bounded:next?count=298", "").json();
    assertEquals("299", most.get("last").textValue());
    assertEquals("300", nextOf("bounded"));
    refused("POST", "/v1/ids/bounded:next", 422, "ids-exhausted").check(LONE.http());
    JsonNode read = LONE.http().get("/v1/ids/bounded").json();
    assertEquals(
        "{'name':'bounded','reserved_below':'301','max':'300','state':'active'}",
        read.toString().replace('"', '\''));
    assertEquals(read, LONE.http().get("/v1/ids?prefix=bounded").json().at("/items/0"));
    assertEquals(1, LONE.http().get("/v1/cluster").json().at("/state/sequences_near_max").asInt());
    LONE.http().post("/v1/ids/bounded:set", "{\"max\":3000}");
    assertEquals("301", nextOf("bounded"));
  }

  @Test
  void idsAreConsecutiveAndSentAsText() throws Exception {
    JsonNode single = LONE.http().post("/v1/ids/order:next", "").json();
    assertEquals("1", single.get("first").textValue());
    assertEquals("1", single.get("last").textValue());
    assertNull(single.get("hlc_first"));
    JsonNode batch = LONE.http().post("/v1/ids/order:next?count=100", "").json();
    assertEquals("2", batch.get("first").textValue());
    assertEquals("101", batch.get("last").textValue());
    assertEquals("1", LONE.http().post("/v1/ids/other:next", "").json().get("first").textValue());
  }

  @Test
  void onlyTheReservationOfABlockAdvancesTheRevision() throws Exception {
    LONE.http().post("/v1/ids/revisions:next?count=20", "");
    long before = revision(LONE.http().post("/v1/ids/revisions:next", ""));
    for (int i = 0; i < 20; i++) {
      assertEquals(before, revision(LONE.http().post("/v1/ids/revisions:next", "")));
    }
    assertTrue(revision(LONE.http().post("/v1/ids/revisions:next?count=5000", "")) > before);
  }

  private static long revision(Response response) {
    return Long.parseLong(response.header("Lockstep-Revision"));
  }

  @Test
  void timestampsIncreaseWithTheIds() throws Exception {
    long last = 0;
    for (int i = 0; i < 10; i++) {
      JsonNode json = LONE.http().post("/v1/ids/stamped:next?count=3&format=hlc", "").json();
      long first = Long.parseLong(json.get("hlc_first").textValue());
      assertTrue(first > last, json.toString());
      last = Long.parseLong(json.get("hlc_last").textValue());
      assertEquals(first + 2, last);
    }
  }

  @Test
  void retryReturnsTheSameIds() throws Exception {
    String key = "Idempotency-Key: once";
    Response first = LONE.http().post("/v1/ids/keyed:next?count=5", "", key);
    Response again = LONE.http().post("/v1/ids/keyed:next?count=5", "", key);
    assertEquals(first.json().get("first"), again.json().get("first"));
    assertEquals("true", again.header("Idempotency-Replayed"));
    assertEquals(422, LONE.http().post("/v1/ids/keyed:next?count=6", "", key).status());
    JsonNode stored = LONE.http().get("/v1/requests/once").json();
    assertEquals("applied", stored.get("outcome").asText(), stored.toString());
  }

  @Test
  void fenceReportsTheGreatestToken() throws Exception {
    Response advanced = LONE.http().post("/v1/fences/s3-bucket:advance", "{\"token\":47}");
    assertTrue(advanced.json().get("advanced").asBoolean(), advanced.text());
    LONE.http().post("/v1/fences/s3-bucket:advance", "{\"token\":60}");
    Response stale = LONE.http().post("/v1/fences/s3-bucket:advance", "{\"token\":47}");
    assertEquals(409, stale.status());
    assertNull(stale.json().findValue("token"));
    assertEquals(60, LONE.http().get("/v1/fences/s3-bucket").json().get("token").asLong());
    assertEquals(200, LONE.http().get("/v1/problems/stale-token").status());
  }

  @Test
  void workerIdIsRenewedAndReleasedWithItsLease() throws Exception {
    String body = "{\"bits\":1,\"ttl\":\"30s\"}";
    long before = System.currentTimeMillis();
    JsonNode first = LONE.http().post("/v1/worker-ids/snowflake:lease", body).json();
    assertEquals(0, first.get("id").asInt());
    assertTrue(first.get("min_timestamp_ms").asLong() >= before, first.toString());
    assertEquals(30_000, first.get("expires_in_ms").asInt());
    JsonNode second = LONE.http().post("/v1/worker-ids/snowflake:lease", body).json();
    assertEquals(1, second.get("id").asInt());
    String lease = first.get("lease").asText();
    long limit = first.get("max_timestamp_ms").asLong();
    assertTrue(limit >= before + 30_000, first.toString());
    JsonNode renewed = LONE.http().post("/v1/leases/" + lease + ":renew", "").json();
    assertTrue(renewed.get("max_timestamp_ms").asLong() >= limit, renewed.toString());
    JsonNode bulk = LONE.http().post("/v1/leases:renew", "{\"ids\":[\"" + lease + "\"]}").json();
    assertTrue(bulk.at("/results/0/max_timestamp_ms").asLong() >= limit, bulk.toString());
    assertEquals(200, LONE.http().delete("/v1/leases/" + lease).status());
    JsonNode again = LONE.http().post("/v1/worker-ids/snowflake:lease", body).json();
    assertEquals(0, again.get("id").asInt());
    assertTrue(again.get("min_timestamp_ms").asLong() >= limit, again.toString());
  }

  @Test
  void poolIsDeletedOnlyWhenNoIdIsLeased() throws Exception {
    JsonNode first = LONE.http().post("/v1/worker-ids/brief:lease", "{\"bits\":1}").json();
    Response leased = LONE.http().delete("/v1/worker-ids/brief");
    assertEquals(409, leased.status());
    assertEquals("name-in-use", leased.json().get("code").asText());
    LONE.http().delete("/v1/leases/" + first.get("lease").asText());
    assertEquals(1, LONE.http().delete("/v1/worker-ids/brief").json().get("deleted").asInt());
    assertEquals(404, LONE.http().delete("/v1/worker-ids/brief").status());
    assertEquals(200, LONE.http().post("/v1/worker-ids/brief:lease", "{\"bits\":9}").status());
  }

  @Test
  void idsIncreaseAcrossNodesAndLeaders() throws Exception {
    try (Trio trio = new Trio()) {
      long last = 0;
      for (int i = 0; i < 12; i++) {
        HttpTestNode node = trio.nodes.get(i % 3);
        last = next(node, last);
      }
      assertEquals(12, last, "one block serves all nodes");
      HttpTestNode oldLeader = trio.leader;
      oldLeader.coordinator.transferLeadership(
          trio.follower.id, System.nanoTime() + 5_000_000_000L, id -> {});
      Waiting.until("the follower leads", () -> trio.follower.raft.status().isLeader());
      for (HttpTestNode node : trio.nodes) {
        last = next(node, last);
      }
      assertTrue(last > 12 && last <= 2_100, "at most one block is skipped: " + last);
    }
  }

  /**
   * Returns the next id, and retries if the request is refused. A leader refuses requests when it
   * has committed nothing for half a second, which can happen on a busy machine.
   */
  private static long next(HttpTestNode node, long last) throws Exception {
    List<Response> responses = new ArrayList<>();
    Waiting.until(
        "the leader accepts the request",
        () -> {
          responses.add(node.client().post("/v1/ids/order:next", ""));
          return !responses.getLast().json().path("code").asText().equals("overloaded");
        });
    Response response = responses.getLast();
    assertEquals(200, response.status(), response.text());
    long id = Long.parseLong(response.json().get("first").textValue());
    assertTrue(id > last, id + " after " + last);
    return id;
  }
}
