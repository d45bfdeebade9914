package io.lockstep.http.locks;

import static io.lockstep.http.fixture.Row.refused;
import static io.lockstep.http.fixture.Row.success;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.http.fixture.LoneNode;
import io.lockstep.http.fixture.RawHttpClient;
import io.lockstep.http.fixture.RawHttpClient.Response;
import io.lockstep.http.fixture.Row;
import io.lockstep.http.fixture.Trio;
import io.lockstep.testing.Waiting;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests latches, and work that is done once per period, over HTTP. */
class GatesTest {
  @RegisterExtension static final LoneNode LONE = LoneNode.standard();

  @BeforeAll
  static void start() throws Exception {
    LONE.http().post("/v1/latches/half:arrive", "{\"parties\":2,\"id\":\"a\"}");
    LONE.http().post("/v1/once/rows:claim", "{\"period\":\"running\",\"ttl\":\"60s\"}");
  }

  static List<Row> rows() {
    String arrive = "/v1/latches/half:arrive";
    String claim = "/v1/once/rows:claim";
    return List.of(
        success("POST", arrive, 202).body("{\"parties\":2,\"id\":\"a\"}"),
        success("POST", arrive, 202).body("{\"parties\":2,\"id\":\"a\",\"wait\":\"10ms\"}"),
        success("GET", "/v1/latches/half", 200),
        refused("POST", arrive, 409, "limit-differs").body("{\"parties\":3,\"id\":\"b\"}"),
        refused("POST", arrive, 400, "bad-field").body("{\"id\":\"b\"}"),
        refused("POST", arrive, 400, "bad-field").body("{\"parties\":2}"),
        refused("POST", arrive, 422, "not-allowed").body("{\"parties\":10001,\"id\":\"b\"}"),
        refused("POST", arrive, 422, "not-allowed").body("{\"parties\":2,\"id\":\"\"}"),
        refused("POST", arrive, 422, "duration-out-of-range")
            .body("{\"parties\":2,\"id\":\"a\",\"wait\":\"61s\"}"),
        refused("POST", arrive, 400, "bad-duration")
            .body("{\"parties\":2,\"id\":\"a\",\"wait\":5}"),
        refused("POST", arrive, 400, "unknown-field")
            .body("{\"parties\":2,\"id\":\"a\",\"ttl\":\"5s\"}"),
        refused("POST", "/v1/latches/:arrive", 422, "name-length")
            .body("{\"parties\":2,\"id\":\"a\"}"),
        refused("POST", "/v1/latches/half:open", 404, "unknown-verb").body("{}"),
        refused("GET", "/v1/latches/none", 404, "latch-not-found"),
        refused("DELETE", "/v1/latches/none", 404, "latch-not-found"),
        refused("PUT", "/v1/latches/half", 405, "method-not-allowed"),
        refused("POST", claim, 423, "period-running").body("{\"period\":\"running\"}"),
        refused("POST", claim, 400, "bad-field").body("{}"),
        refused("POST", claim, 422, "not-allowed").body("{\"period\":\"\"}"),
        refused("POST", claim, 422, "ttl-out-of-range").body("{\"period\":\"p\",\"ttl\":\"1ms\"}"),
        refused("POST", claim, 400, "unknown-field").body("{\"period\":\"p\",\"wait\":\"1s\"}"),
        refused("POST", "/v1/once/:claim", 422, "name-length").body("{\"period\":\"p\"}"),
        refused("POST", "/v1/once/rows:done", 400, "bad-field").body("{}"),
        refused("POST", "/v1/once/rows:done", 409, "grant-lost").body("{\"token\":99999}"),
        refused("POST", "/v1/once/rows:skip", 404, "unknown-verb").body("{}"),
        refused("DELETE", "/v1/once/rows", 409, "name-in-use"),
        refused("DELETE", "/v1/once/none", 404, "name-not-found"),
        refused("DELETE", "/v1/once/", 422, "name-length"),
        refused("GET", "/v1/once/rows", 400, "bad-parameter"),
        refused("GET", "/v1/once/rows?period=", 400, "bad-parameter"),
        refused("PUT", "/v1/once/rows", 405, "method-not-allowed"));
  }

  @ParameterizedTest
  @MethodSource("rows")
  void requestReturnsItsStatus(Row row) throws Exception {
    row.check(LONE.http());
  }

  @Test
  void workIsDoneOncePerPeriod() throws Exception {
    String body = "{\"period\":\"2026-11-21\",\"ttl\":\"60s\"}";
    assertEquals("free", period().get("state").asText());
    JsonNode claimed = LONE.http().post("/v1/once/nightly:claim", body).json();
    assertEquals("running", period().get("state").asText());
    assertEquals(claimed.get("token"), period().get("token"));
    assertEquals(claimed.get("lease"), period().get("lease"));
    assertEquals(60_000, claimed.get("expires_in_ms").asInt());
    Response running = LONE.http().post("/v1/once/nightly:claim", body);
    assertEquals(423, running.status());
    assertTrue(running.json().get("retry_after_ms").asLong() > 0, running.text());
    String lease = claimed.get("lease").asText();
    assertEquals(200, LONE.http().post("/v1/leases/" + lease + ":renew", "").status());
    String token = "{\"token\":" + claimed.get("token").asLong() + "}";
    assertEquals(200, LONE.http().post("/v1/once/nightly:done", token).status());
    assertEquals(200, LONE.http().post("/v1/once/nightly:done", token).status());
    Response done = LONE.http().post("/v1/once/nightly:claim", body);
    assertEquals(409, done.status());
    assertEquals("period-done", done.json().get("code").asText());
    assertEquals("done", period().get("state").asText());
    assertEquals(claimed.get("token"), period().get("token"));
  }

  private static JsonNode period() throws Exception {
    return LONE.http().get("/v1/once/nightly?period=2026-11-21").json();
  }

  @Test
  void periodCanBeClaimedAgainAfterItsNameIsDeleted() throws Exception {
    String body = "{\"period\":\"p\"}";
    JsonNode first = LONE.http().post("/v1/once/brief:claim", body).json();
    Response running = LONE.http().delete("/v1/once/brief");
    assertEquals(409, running.status());
    assertEquals(1, running.json().get("count").asInt(), running.text());
    String token = "{\"token\":" + first.get("token").asLong() + "}";
    LONE.http().post("/v1/once/brief:done", token);
    assertEquals(1, LONE.http().delete("/v1/once/brief").json().get("deleted").asInt());
    assertEquals(409, LONE.http().post("/v1/once/brief:done", token).status());
    JsonNode again = LONE.http().post("/v1/once/brief:claim", body).json();
    assertTrue(again.get("token").asLong() > first.get("token").asLong(), again.toString());
  }

  @Test
  void periodCanBeClaimedAgainAfterItsLeaseEnded() throws Exception {
    String body = "{\"period\":\"p\"}";
    JsonNode lost = LONE.http().post("/v1/once/given-up:claim", body).json();
    LONE.http().delete("/v1/leases/" + lost.get("lease").asText());
    JsonNode next = LONE.http().post("/v1/once/given-up:claim", body).json();
    assertTrue(next.get("token").asLong() > lost.get("token").asLong());
    String token = "{\"token\":" + lost.get("token").asLong() + "}";
    assertEquals(409, LONE.http().post("/v1/once/given-up:done", token).status());
  }

  @Test
  void deletedLatchCanBeCreatedAgain() throws Exception {
    String oneParty = "{\"parties\":1,\"id\":\"a\"}";
    assertTrue(
        LONE.http().post("/v1/latches/reused:arrive", oneParty).json().get("open").asBoolean());
    assertEquals(1, LONE.http().delete("/v1/latches/reused").json().get("deleted").asInt());
    String twoParties = "{\"parties\":2,\"id\":\"a\"}";
    Response response = LONE.http().post("/v1/latches/reused:arrive", twoParties);
    assertEquals(202, response.status());
    assertFalse(response.json().get("open").asBoolean());
  }

  @Test
  void latchOpensForWaitersOnAllNodesWhenTheLastPartyArrives() throws Exception {
    try (Trio trio = new Trio();
        RawHttpClient.Connection first = trio.follower.client().connect();
        RawHttpClient.Connection second = trio.leader.client().connect()) {
      arrive(first, "w1");
      arrive(second, "w2");
      Waiting.until(
          "two parties have arrived",
          () -> trio.leader.client().get("/v1/latches/ready").text().contains("\"arrived\":2"));
      Response last =
          trio.follower.client().post("/v1/latches/ready:arrive", "{\"parties\":3,\"id\":\"w3\"}");
      assertEquals(200, last.status(), last.text());
      for (RawHttpClient.Connection waiting : List.of(first, second)) {
        Response response = waiting.answer(false);
        assertEquals(200, response.status(), response.text());
        assertTrue(response.json().get("open").asBoolean());
        assertEquals(3, response.json().get("arrived").asInt());
      }
    }
  }

  @Test
  void waitOnADivergedNodeDoesNotReportTheLatchOpen() throws Exception {
    try (Trio trio = new Trio();
        RawHttpClient.Connection waiting = trio.follower.client().connect()) {
      arrive(waiting, "w1");
      Waiting.until(
          "the request waits", () -> trio.follower.coordinator.openRequests().reads() == 1);
      trio.follower.diverged = true;
      for (String id : List.of("w2", "w3")) {
        String body = "{\"parties\":3,\"id\":\"" + id + "\"}";
        trio.leader.client().post("/v1/latches/ready:arrive", body);
      }
      Response response = waiting.answer(false);
      assertEquals(503, response.status(), response.text());
      assertEquals("diverged", response.json().get("code").asText());
      assertEquals("applied", response.json().get("outcome").asText());
    }
  }

  private static void arrive(RawHttpClient.Connection connection, String id) throws Exception {
    String body = "{\"parties\":3,\"id\":\"" + id + "\",\"wait\":\"60s\"}";
    connection.send("POST", "/v1/latches/ready:arrive", body.getBytes(StandardCharsets.UTF_8));
  }
}
