package io.lockstep.http.latches;

import static io.lockstep.http.fixture.Row.refused;
import static io.lockstep.http.fixture.Row.success;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.http.fixture.LoneNode;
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

/** Tests latches over HTTP. */
class LatchesTest {
  @RegisterExtension static final LoneNode LONE = LoneNode.standard();

  @BeforeAll
  static void start() throws Exception {
    LONE.http().post("/v1/latches/half:arrive", "{\"parties\":2,\"id\":\"a\"}");
  }

  static List<Row> rows() {
    String arrive = "/v1/latches/half:arrive";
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
        refused("PUT", "/v1/latches/half", 405, "method-not-allowed"));
  }

  @ParameterizedTest
  @MethodSource("rows")
  void requestReturnsItsStatus(Row row) throws Exception {
    row.check(LONE.http());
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
