package io.lockstep.http;

import static io.lockstep.http.fixture.Row.refused;
import static io.lockstep.http.fixture.Row.success;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.http.fixture.LoneNode;
import io.lockstep.http.fixture.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the node refuses a request that it cannot process as written, instead of
 * reinterpreting it.
 */
class StrictnessTest {
  private static final String UNPAIRED_SURROGATE = "\"\\ud800\"";

  @RegisterExtension static final LoneNode NODE = LoneNode.standard();

  private static RawHttpClient http() {
    return NODE.http();
  }

  private static String then(String step) {
    return "{\"then\":[" + step + "]}";
  }

  /**
   * An unpaired surrogate has no encoding in UTF-8, so different names could become the same bytes.
   */
  static List<Row> unpairedSurrogates() {
    Row txn = refused("POST", "/v1/txn", 400, "bad-field");
    return List.of(
        txn.body(then("{\"put\":" + UNPAIRED_SURROGATE + ",\"value\":\"x\"}")),
        txn.body(then("{\"put\":\"a\",\"value\":" + UNPAIRED_SURROGATE + "}")),
        txn.body("{\"if\":[{\"lock\":" + UNPAIRED_SURROGATE + ",\"token\":1}],\"then\":[]}"),
        refused("POST", "/v1/locks:acquire", 400, "bad-field")
            .body("{\"names\":[" + UNPAIRED_SURROGATE + "]}"),
        refused("POST", "/v1/locks/a:acquire", 400, "bad-field")
            .body("{\"owner\":" + UNPAIRED_SURROGATE + "}"),
        refused("POST", "/v1/once/a:claim", 400, "bad-field")
            .body("{\"period\":" + UNPAIRED_SURROGATE + "}"),
        refused("POST", "/v1/leases", 400, "bad-json")
            .body("{\"labels\":{" + UNPAIRED_SURROGATE + ":\"x\"}}"));
  }

  /** The content type of a value becomes a response header, so invalid characters are refused. */
  static List<Row> contentTypes() {
    List<Row> rows = new ArrayList<>();
    for (String type : List.of("a\\nb", "text/html\\r\\n X-Inj: y", "\u00e4", " ", "")) {
      String put = "{\"put\":\"typed\",\"value\":\"x\",\"content_type\":\"" + type + "\"}";
      rows.add(refused("POST", "/v1/txn", 400, "bad-field").body(then(put)));
    }
    return rows;
  }

  /** Durations of more than a day, and of more than 34 years, which a command cannot encode. */
  static List<Row> times() {
    String code = "ttl-out-of-range";
    List<Row> rows = new ArrayList<>();
    for (String ttl : List.of("25h", "306000h", "99999999999d")) {
      String field = "\"ttl\":\"" + ttl + "\"";
      String body = "{" + field + "}";
      String names = "{\"names\":[\"a\",\"b\"]," + field + "}";
      String put = "{\"put\":\"a\",\"value\":\"x\"," + field + "}";
      rows.add(refused("POST", "/v1/leases", 422, code).body(body));
      rows.add(refused("PUT", "/v1/kv/a?ttl=" + ttl, 422, code));
      rows.add(refused("POST", "/v1/txn", 422, code).body(then(put)));
      rows.add(refused("POST", "/v1/locks/a:acquire", 422, code).body(body));
      rows.add(refused("POST", "/v1/locks:acquire", 422, code).body(names));
      rows.add(refused("POST", "/v1/elections/a:campaign", 422, code).body(body));
      rows.add(
          refused("POST", "/v1/semaphores/a:acquire", 422, code)
              .body("{\"limit\":1," + field + "}"));
      rows.add(
          refused("POST", "/v1/once/a:claim", 422, code).body("{\"period\":\"1\"," + field + "}"));
      rows.add(
          refused("POST", "/v1/worker-ids/a:lease", 422, code).body("{\"bits\":1," + field + "}"));
      for (String parameter : List.of("wait", "lock_delay", "queue_ttl")) {
        String kept = "{\"keep\":true,\"" + parameter + "\":\"" + ttl + "\"}";
        rows.add(refused("POST", "/v1/locks/a:acquire", 422, "duration-out-of-range").body(kept));
      }
    }
    return rows;
  }

  static List<Row> verbs() {
    return List.of(
        refused("POST", "/v1/locks/v:acquire?verb=acquire", 400, "bad-parameter").body("{}"),
        refused("POST", "/v1/locks/v:w?verb=acquire", 400, "bad-parameter").body("{}"),
        refused("POST", "/v1/locks:acquire?verb=acquire", 400, "bad-parameter").body("{}"),
        refused("POST", "/v1/leases:renew?verb=renew", 400, "bad-parameter").body("{}"),
        refused("POST", "/v1/leases?verb=revoke", 404, "unknown-verb").body("{}"),
        refused("POST", "/v1/locks", 404, "unknown-verb").body("{}"),
        success("POST", "/v1/locks/v%3Aacquire?verb=acquire", 200).body("{}"));
  }

  static List<Row> others() {
    String value = "x".repeat(1_100_000);
    String longest = "l".repeat(1_025);
    return List.of(
        refused("POST", "/v1/txn", 413, "value-too-large")
            .body(then("{\"put\":\"a\",\"value\":\"" + value + "\"}")),
        refused("POST", "/v1/counters/c:add", 400, "bad-field").body("{\"delta\":\"+5\"}"),
        refused("POST", "/v1/counters/c:add", 400, "bad-field").body("{\"delta\":\"\u0665\"}"),
        refused("POST", "/v1/leases", 400, "bad-field").body("{\"labels\":{\"a=b\":\"x\"}}"),
        refused("PUT", "/v1/kv/a", 400, "bad-header").headers("If-Lock: %zz;token=1"),
        refused("PUT", "/v1/kv/a", 400, "bad-header").headers("If-Lock: a%2;token=1"),
        refused("PUT", "/v1/kv/a", 412, "stale-token").headers("If-Lock: " + longest + ";token=1"));
  }

  static Stream<Row> rows() {
    return Stream.of(unpairedSurrogates(), contentTypes(), times(), verbs(), others())
        .flatMap(List::stream);
  }

  @ParameterizedTest
  @MethodSource("rows")
  void requestReturnsItsStatus(Row row) throws Exception {
    row.check(http());
  }

  @Test
  void unknownCampaignFieldIsRefusedWithTheKnownOnes() throws Exception {
    String detail =
        http().post("/v1/elections/e:campaign", "{\"prio\":1}").json().get("detail").asText();
    assertTrue(detail.contains("priority"), detail);
  }

  @Test
  void responseForATicketVariesByTheAcceptHeader() throws Exception {
    http().post("/v1/locks/t:acquire", "{\"ttl\":\"1h\"}");
    String ticket = http().post("/v1/locks/t:acquire", "{\"keep\":true}").header("Location");
    assertEquals("Accept", http().get(ticket).header("Vary"));
    try (RawHttpClient.Connection connection = http().connect()) {
      connection.send("GET", ticket, new byte[0], "Accept: text/event-stream");
      assertEquals("Accept", connection.head().header("Vary"));
    }
    assertEquals(
        "Accept", http().get("/v1/locks/t?ticket=t-0000000000000001ffffff").header("Vary"));
  }

  @Test
  void pageOfKeysIsLimitedInBytes() throws Exception {
    for (int i = 0; i < 1_100; i++) {
      http().put("/v1/kv/long/%04d/".formatted(i) + "n".repeat(990), "");
    }
    String after = "";
    int listed = 0;
    JsonNode page;
    do {
      Response response = http().get("/v1/kv/long/?keys&limit=10000" + after);
      assertTrue(response.body().length < 1_100_000, "bytes: " + response.body().length);
      page = response.json();
      listed += page.get("keys").size();
      after = "&after=" + page.path("next").asText();
    } while (page.get("more").asBoolean());
    assertEquals(1_100, listed);
  }

  private static int putFrom(String host, String origin) throws Exception {
    String head = "PUT /v1/kv/origin HTTP/1.1\r\nHost: " + host + "\r\nOrigin: " + origin;
    return http().raw(head + "\r\nContent-Length: 1\r\n\r\nx").status();
  }

  /**
   * Guards against DNS rebinding: the owner of a domain can point its name at this node after a
   * browser has loaded a page from that domain.
   */
  @Test
  void pageIsOfThisNodeOnlyUnderOneOfItsOwnNames() throws Exception {
    assertEquals(403, putFrom("evil.example:8400", "http://evil.example:8400"));
    assertEquals(403, putFrom("1.2.3.4.evil.example", "http://1.2.3.4.evil.example"));
    assertEquals(403, putFrom("localhost.evil.example", "http://localhost.evil.example"));
    assertEquals(403, putFrom("n2:8400", "http://n2:8400"));
    assertEquals(201, putFrom("127.0.0.1:8400", "http://127.0.0.1:8400"));
    assertEquals(200, putFrom("[::1]:8400", "http://[::1]:8400"));
    assertEquals(200, putFrom("localhost:8400", "https://localhost:8400"));
    assertEquals(200, putFrom("N1:8400", "http://n1:8400"), "the host of the node's client URL");
    assertEquals(403, putFrom("127.0.0.1:8400", "http://127.0.0.1:9999"));
  }

  /** In a regular expression, {@code $} also matches before the byte 0x85, which ends a line. */
  @ParameterizedTest
  @ValueSource(strings = {"If-Match", "If-None-Match"})
  void entityTagThatIsFollowedByAnyOtherByteIsRefused(String header) throws Exception {
    for (char last = 0x80; last <= 0xff; last++) {
      for (String tags : List.of("\"1\"", "\"1\",")) {
        Response response = http().put("/v1/kv/tagged", "x", header + ": " + tags + last);
        assertEquals(400, response.status(), tags + " and byte " + (int) last);
      }
    }
  }
}
