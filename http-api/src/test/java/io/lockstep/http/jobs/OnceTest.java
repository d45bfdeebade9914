package io.lockstep.http.jobs;

import static io.lockstep.http.fixture.Row.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.http.fixture.LoneNode;
import io.lockstep.http.fixture.Row;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests work that is done once per period, over HTTP. */
class OnceTest {
  @RegisterExtension static final LoneNode LONE = LoneNode.standard();

  @BeforeAll
  static void start() throws Exception {
    LONE.http().post("/v1/once/rows:claim", "{\"period\":\"running\",\"ttl\":\"60s\"}");
  }

  static List<Row> rows() {
    String claim = "/v1/once/rows:claim";
    return List.of(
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
    assertNull(running.json().findValue("token"));
    assertEquals(claimed.get("token"), running.json().get("since_revision"));
    assertTrue(running.json().get("retry_after_ms").asLong() > 0, running.text());
    String lease = claimed.get("lease").asText();
    assertEquals(200, LONE.http().post("/v1/leases/" + lease + ":renew", "").status());
    String token = "{\"token\":" + claimed.get("token").asLong() + "}";
    assertEquals(200, LONE.http().post("/v1/once/nightly:done", token).status());
    assertEquals(200, LONE.http().post("/v1/once/nightly:done", token).status());
    Response done = LONE.http().post("/v1/once/nightly:claim", body);
    assertEquals(409, done.status());
    assertEquals("period-done", done.json().get("code").asText());
    assertNull(done.json().findValue("token"));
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
}
