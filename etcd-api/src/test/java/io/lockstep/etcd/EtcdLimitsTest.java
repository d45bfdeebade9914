package io.lockstep.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.frontend.fixture.Compaction;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Connection;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.http.fixture.Trio;
import io.lockstep.kv.command.Level;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.util.Base64;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** The large values and the compaction that Kubernetes needs, through a follower. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EtcdLimitsTest {
  private static final String LARGEST = "x".repeat(1_536 << 10);
  private static final String COMPACTED = "etcdserver: mvcc: required revision has been compacted";

  private Trio trio;
  private RawHttpClient http;

  @BeforeAll
  void start() throws Exception {
    trio = new Trio();
    Waiting.until(
        "the newest level", () -> trio.follower.coordinator.view().level() == Level.NEWEST);
    http = trio.follower.client();
  }

  @AfterAll
  void stop() {
    trio.close();
  }

  @Test
  void largestValueIsWrittenReadAndWatched() throws IOException {
    String key = base64("large");
    long first = put("large", LARGEST);
    long second = put("large", LARGEST);
    String get = "{'request_range':{'key':'" + key + "'}}";
    JsonNode read = ok("kv/txn", "{'success':[" + get + "," + get + "]}");
    assertLargest(read.at("/responses/1/response_range/kvs/0/value"));
    String watch = "{'key':'" + key + "','prev_kv':true,'start_revision':" + second + "}";
    assertLargest(afterCreated(watch).at("/events/0/prev_kv/value"));
    assertEquals(LARGEST.length(), http.get("/v1/kv/large?raw").body().length);
    assertEquals(1, http.get("/v1/kv/large?prefix").json().get("items").size());
    assertEquals(200, http.post("/v1/txn", "{\"then\":[{\"get\":\"large\"}]}").status());
    try (RawHttpClient.Stream changes =
        new RawHttpClient.Stream(
            http.connect(), "/v1/watch/large?from=" + first, "Accept: application/x-ndjson")) {
      JsonNode frame = changes.nextJson();
      while (!frame.has("events")) {
        frame = changes.nextJson();
      }
      assertEquals(LARGEST.length(), frame.at("/events/0/value").asText().length());
    }
    assertRefused("etcdserver: request is too large", "kv/put", putMessage("large", LARGEST + "x"));
    assertEquals(413, http.put("/v1/kv/large", LARGEST).status());
  }

  @Test
  void compactionHidesRevisionsOnlyFromEtcdsApi() throws IOException {
    String key = "'key':'" + base64("old") + "'";
    long first = put("old", "1");
    long second = put("old", "2");
    ok("kv/compaction", "{'revision':" + second + "}");
    String atFirst = "{" + key + ",'revision':" + first + "}";
    assertRefused(COMPACTED, "kv/range", atFirst);
    assertRefused(COMPACTED, "kv/txn", "{'success':[{'request_range':" + atFirst + "}]}");
    assertRefused(COMPACTED, "kv/compaction", "{'revision':" + second + "}");
    ok("kv/range", "{" + key + ",'revision':" + second + "}");
    assertEquals(second, ok("maintenance/hashkv", "{}").get("compact_revision").asLong());
    JsonNode canceled = afterCreated("{" + key + ",'start_revision':" + first + "}");
    assertEquals(second, canceled.get("compact_revision").asLong());
    assertEquals(
        1, afterCreated("{" + key + ",'start_revision':" + second + "}").get("events").size());
    assertEquals("1", http.get("/v1/kv/old?raw&at_revision=" + first).text());
  }

  @Test
  void compactedCountersAreRefusedAndOtherKeysKeepTheirPast() throws IOException {
    long first = put("price", "1");
    assertEquals(200, http.post("/v1/counters/calls:add", "{\"delta\":1,\"ttl\":\"1h\"}").status());
    long oldest = put("price", "2");
    Compaction.compactCountersTo(trio.follower, oldest - 1);

    String counter = "'key':'" + base64("calls") + "'";
    String atFirst = "{" + counter + ",'revision':" + first + "}";
    assertRefused(COMPACTED, "kv/range", atFirst);
    assertRefused(COMPACTED, "kv/txn", "{'success':[{'request_range':" + atFirst + "}]}");
    assertRefused(COMPACTED, "maintenance/hashkv", "{'revision':" + first + "}");
    JsonNode canceled = afterCreated("{" + counter + ",'start_revision':" + first + "}");
    assertEquals(oldest, canceled.get("compact_revision").asLong());
    JsonNode price = ok("kv/range", "{'key':'" + base64("price") + "','revision':" + first + "}");
    assertEquals(base64("1"), price.at("/kvs/0/value").asText());
  }

  @Test
  void statusHasTheQuota() throws IOException {
    Waiting.until("a quota", () -> trio.follower.coordinator.view().limits().quotaBytes() > 0);
    assertEquals(
        http.get("/v1/cluster/limits").json().get("quota_bytes").asLong(),
        ok("maintenance/status", "{}").get("dbSizeQuota").asLong());
  }

  /** Opens a watch, and returns its second message. */
  private JsonNode afterCreated(String watch) throws IOException {
    try (Connection connection = http.connect()) {
      String body = "{'create_request':" + watch + "}";
      connection.send("POST", "/v3/watch", body.replace('\'', '"').getBytes(UTF_8));
      connection.head();
      connection.chunk();
      StringBuilder line = new StringBuilder();
      while (line.indexOf("\n") < 0) {
        line.append(new String(connection.chunk(), UTF_8));
      }
      return new ObjectMapper().readTree(line.toString()).get("result");
    }
  }

  private static void assertLargest(JsonNode value) {
    assertEquals(LARGEST.length(), Base64.getDecoder().decode(value.asText()).length);
  }

  private long put(String key, String value) throws IOException {
    return ok("kv/put", putMessage(key, value)).at("/header/revision").asLong();
  }

  private static String putMessage(String key, String value) {
    return "{'key':'" + base64(key) + "','value':'" + base64(value) + "'}";
  }

  private JsonNode ok(String call, String message) throws IOException {
    Response response = http.post("/v3/" + call, message.replace('\'', '"'));
    assertEquals(200, response.status(), response::text);
    return response.json();
  }

  private void assertRefused(String error, String call, String message) throws IOException {
    Response response = http.post("/v3/" + call, message.replace('\'', '"'));
    assertEquals(error, response.json().path("message").asText());
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }
}
