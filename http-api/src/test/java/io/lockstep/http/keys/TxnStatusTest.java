package io.lockstep.http.keys;

import static io.lockstep.http.fixture.Row.refused;
import static io.lockstep.http.fixture.Row.success;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.Row;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Has one row for each reason to refuse a transaction or a change of a counter. */
class TxnStatusTest {
  private static final String NO_LEASE = "0000000000000001ffff";
  private static HttpTestNode node;
  private static RawHttpClient http;

  @BeforeAll
  static void start() throws Exception {
    node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));
    http = node.client();
    http.put("/v1/kv/there", "x");
    http.put("/v1/kv/full", Long.toString(Long.MAX_VALUE));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static String condition(String condition) {
    return "{\"if\":[" + condition + "],\"then\":[],\"else\":[]}";
  }

  private static String step(String step) {
    return "{\"then\":[" + step + "]}";
  }

  private static Row badField(String body) {
    return refused("POST", "/v1/txn", 400, "bad-field").body(body);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"value":"x"} | 'if[0].key' is missing: a condition needs one of key,
          {"key":"a"} | 'if[0].exists' is missing: a condition needs one of exists,
          {"key":"a","prefix":"b"} | 'if[0].key' conflicts with 'prefix'
          {"key":"a","version":1,"value":"x"} | 'if[0].value' conflicts with 'version'
          """,
      quoteCharacter = '`')
  void refusalOfAConditionNamesTheRuleThatFailed(String condition, String rule) throws Exception {
    String detail = http.post("/v1/txn", condition(condition)).json().get("detail").asText();

    assertTrue(detail.startsWith("field " + rule), detail);
  }

  @ParameterizedTest
  @CsvSource({"there,has [0-9]+", "absent,does not exist"})
  void revisionMismatchNamesBothRevisions(String key, String found) throws Exception {
    String detail =
        http.put("/v1/kv/" + key + "?if_revision=99", "y").json().get("detail").asText();

    assertTrue(detail.matches(".* mod_revision 99, but the key " + found + ": .*"), detail);
  }

  static List<Row> conditions() {
    Row unknown = refused("POST", "/v1/txn", 400, "unknown-field");
    return List.of(
        badField(condition("{}")),
        badField(condition("7")),
        badField(condition("{\"key\":\"a\"}")),
        badField(condition("{\"mod_revision\":3}")),
        badField(condition("{\"key\":\"a\",\"prefix\":\"b\",\"version\":1}")),
        badField(condition("{\"key\":\"a\",\"key_b64\":\"YQ\",\"version\":1}")),
        badField(condition("{\"key_b64\":\"***\",\"version\":1}")),
        badField(condition("{\"key\":\"a\",\"version\":1,\"mod_revision\":1}")),
        badField(condition("{\"key\":\"a\",\"version\":-1}")),
        badField(condition("{\"key\":\"a\",\"version\":1.5}")),
        badField(condition("{\"key\":\"a\",\"version\":\"one\"}")),
        badField(condition("{\"key\":\"a\",\"version\":1,\"op\":\"==\"}")),
        badField(condition("{\"key\":\"a\",\"exists\":1}")),
        badField(condition("{\"key\":\"a\",\"lease\":\"x\"}")),
        badField(condition("{\"key\":\"a\",\"value\":true}")),
        badField(condition("{\"key\":\"a\",\"value_base64\":\"*\"}")),
        badField(condition("{\"lock\":\"a\"}")),
        badField(condition("{\"lock\":\"a\",\"token\":0}")),
        badField(condition("{\"lease\":\"" + NO_LEASE + "\"}")),
        badField(condition("{\"lease\":\"x\",\"alive\":true}")),
        unknown.body(condition("{\"key\":\"a\",\"exists\":true,\"op\":\"=\"}")),
        unknown.body(condition("{\"key\":\"a\",\"empty\":true,\"version\":1}")),
        unknown.body(condition("{\"key\":\"a\",\"verson\":1,\"version\":1}")),
        refused("POST", "/v1/txn", 422, "key-length")
            .body(condition("{\"key\":\"\",\"exists\":true}")),
        refused("POST", "/v1/txn", 422, "name-length")
            .body(condition("{\"lock\":\"\",\"token\":1}")),
        success("POST", "/v1/txn", 200).body(condition("{\"key\":\"a\",\"lease\":null}")),
        success("POST", "/v1/txn", 200).body(condition("{\"prefix\":\"\",\"empty\":false}")),
        success("POST", "/v1/txn", 200)
            .body(condition("{\"lease\":\"" + NO_LEASE + "\",\"alive\":false}")),
        refused("POST", "/v1/txn", 409, "conditions-false")
            .body("{\"if\":[{\"key\":\"there\",\"version\":7}],\"then\":[]}"));
  }

  static List<Row> steps() {
    return List.of(
        badField("{}"),
        badField("{\"then\":{}}"),
        badField("{\"then\":[1]}"),
        badField(step("{}")),
        badField(step("{\"put\":\"a\"}")),
        badField(step("{\"put\":\"a\",\"value\":1}")),
        badField(step("{\"put\":\"a\",\"get\":\"b\",\"value\":\"x\"}")),
        badField(step("{\"put\":null,\"value\":\"x\"}")),
        badField(step("{\"put\":\"a\",\"value\":\"x\",\"lease\":\"y\"}")),
        badField(
            step(
                "{\"put\":\"a\",\"value\":\"x\",\"keep_lease\":true,\"lease\":\""
                    + NO_LEASE
                    + "\"}")),
        badField(step("{\"put\":\"a\",\"value\":\"x\",\"value_base64\":\"eA==\"}")),
        badField(
            step("{\"put\":\"a\",\"value\":\"x\",\"content_type\":\"" + "t".repeat(300) + "\"}")),
        badField(step("{\"add\":\"a\"}")),
        badField(step("{\"add\":\"a\",\"delta\":1.5}")),
        badField(step("{\"get\":\"\",\"prefix\":true,\"limit\":0}")),
        badField(step("{\"get\":\"\",\"prefix\":true,\"limit\":10001}")),
        badField(step("{\"delete\":\"a\",\"prefix\":\"yes\"}")),
        refused("POST", "/v1/txn", 400, "unknown-field").body(step("{\"get\":\"a\",\"limit\":3}")),
        refused("POST", "/v1/txn", 400, "unknown-field").body("{\"then\":[],\"tehn\":[]}"),
        refused("POST", "/v1/txn", 400, "bad-json").body("[]"),
        refused("POST", "/v1/txn?if_revision=3", 400, "unknown-parameter").body("{\"then\":[]}"),
        refused("POST", "/v1/txn", 400, "bad-header")
            .body("{\"then\":[]}")
            .headers("If-Match: \"3\""),
        refused("GET", "/v1/txn", 405, "method-not-allowed"),
        refused("POST", "/v1/txn/", 404, "no-such-route").body("{}"),
        refused("POST", "/v1/txn", 412, "stale-token")
            .body(step("{\"put\":\"a\",\"value\":\"x\"}"))
            .headers("If-Lock: l;token=3"),
        refused("POST", "/v1/txn", 422, "too-many-items")
            .body("{\"then\":[" + "{\"get\":\"a\"},".repeat(256) + "{\"get\":\"a\"}]}"),
        refused("POST", "/v1/txn", 422, "duplicate-key")
            .body("{\"then\":[{\"add\":\"a\",\"delta\":1},{\"add\":\"a\",\"delta\":1}]}"),
        refused("POST", "/v1/txn", 422, "prefix-is-everything")
            .body(step("{\"delete\":\"\",\"prefix\":true}")),
        refused("POST", "/v1/txn", 422, "key-length").body(step("{\"put\":\"\",\"value\":\"x\"}")),
        refused("POST", "/v1/txn", 404, "lease-not-found")
            .body(step("{\"put\":\"a\",\"value\":\"x\",\"lease\":\"" + NO_LEASE + "\"}")),
        refused("POST", "/v1/txn", 409, "not-a-number")
            .body(step("{\"add\":\"there\",\"delta\":1}")),
        refused("POST", "/v1/txn", 422, "counter-overflow")
            .body(step("{\"add\":\"full\",\"delta\":1}")),
        success("POST", "/v1/txn", 200)
            .body("{\"then\":[" + "{\"get\":\"a\"},".repeat(255) + "{\"get\":\"a\"}]}"),
        success("POST", "/v1/txn", 200).body("{\"else\":[]}"));
  }

  static List<Row> counters() {
    Row add = refused("POST", "/v1/counters/c:add", 400, "bad-field");
    return List.of(
        add.body("{}"),
        add.body("{\"delta\":1.5}"),
        add.body("{\"delta\":\"1.5\"}"),
        add.body("{\"delta\":9007199254740993}"),
        add.body("{\"delta\":\"9223372036854775808\"}"),
        add.body("{\"delta\":null}"),
        refused("POST", "/v1/counters/c:add", 400, "unknown-field").body("{\"delta\":1,\"by\":2}"),
        refused("POST", "/v1/counters/c:add?ttl=3s", 400, "unknown-parameter")
            .body("{\"delta\":1}"),
        refused("POST", "/v1/counters/c:sub", 404, "unknown-verb").body("{\"delta\":1}"),
        refused("POST", "/v1/counters/c", 404, "unknown-verb").body("{\"delta\":1}"),
        refused("GET", "/v1/counters/c", 405, "method-not-allowed"),
        refused("POST", "/v1/counters/:add", 422, "name-length").body("{\"delta\":1}"),
        refused("POST", "/v1/counters/there:add", 409, "not-a-number").body("{\"delta\":1}"),
        refused("POST", "/v1/counters/full:add", 422, "counter-overflow").body("{\"delta\":1}"),
        refused("POST", "/v1/counters/full:add?if_revision=1", 412, "revision-mismatch")
            .body("{\"delta\":-1}"),
        refused("POST", "/v1/counters/full:add", 412, "stale-token")
            .body("{\"delta\":-1}")
            .headers("If-Lock: l;token=3"),
        refused("POST", "/v1/counters/none:add", 412, "key-missing")
            .body("{\"delta\":1}")
            .headers("If-Match: *"));
  }

  @ParameterizedTest
  @MethodSource({"conditions", "steps", "counters"})
  void eachRequestGetsItsStatus(Row row) throws Exception {
    long before = node.coordinator.view().revision();
    row.check(http);
    assertEquals(before, node.coordinator.view().revision(), "the request has no effect");
  }
}
