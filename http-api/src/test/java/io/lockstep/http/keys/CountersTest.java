package io.lockstep.http.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.Compaction;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.kv.command.Level;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class CountersTest {
  private static HttpTestNode node;
  private static RawHttpClient http;

  @BeforeAll
  static void start() {
    node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));
    http = node.client();
    Waiting.until("the level is the newest", () -> node.coordinator.view().level() == Level.NEWEST);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void rateLimitIsOneRequest() throws IOException {
    String request = "{'delta':1,'max':2,'ttl':'1h'}";
    String lease = add("rate", request).get("lease").asText();
    assertEquals(lease, add("rate", request).get("lease").asText());
    JsonNode refusal = add("rate", request);
    assertEquals("out-of-bounds", refusal.get("code").asText());
    long rest = refusal.path("expires_in_ms").asLong();
    assertTrue(rest > 0 && rest <= 3_600_000, refusal::toString);
    assertEquals(3_600_000, http.get("/v1/leases/" + lease).json().get("ttl_ms").asLong());
  }

  @Test
  void counterThatAnOperatorHasResetGetsItsTtlAgain() throws IOException {
    http.put("/v1/kv/reset", "0");
    add("reset", "{'delta':1,'max':1,'ttl':'1h'}");
    assertTrue(http.get("/v1/kv/reset").json().hasNonNull("lease"));
  }

  @Test
  void compactedCountersAreRefusedAndOtherKeysKeepTheirPast() throws IOException {
    http.put("/v1/kv/past/price", "old");
    long counted = add("past/calls", "{'delta':1,'ttl':'1h'}").get("revision").asLong();
    long oldest = http.put("/v1/kv/past/price", "new").json().get("revision").asLong();
    Compaction.compactCountersTo(node, oldest - 1);

    String lines = "Accept: application/x-ndjson";
    for (RawHttpClient.Response refusal :
        List.of(
            http.get("/v1/kv/past/calls?at_revision=" + counted),
            http.get("/v1/kv/past/?prefix&at_revision=" + counted),
            http.get("/v1/kv/past/?prefix&keys&at_revision=" + counted),
            http.get("/v1/kv/past/?prefix&at_revision=" + counted, lines),
            http.get("/v1/kv/past/calls-2?wait=1s&since=" + (counted - 1)),
            http.get("/v1/watch/past/?prefix&from=" + counted, lines),
            http.get("/v1/revert/past/?to_revision=" + counted),
            http.get("/v1/undo/" + counted))) {
      assertEquals(410, refusal.status(), refusal::text);
      assertEquals(oldest, refusal.json().get("oldest_revision").asLong(), refusal::text);
    }
    assertFalse(http.get("/v1/changes/past/?prefix").json().get("complete").asBoolean());
    assertTrue(http.get("/v1/changes/past/price").json().get("complete").asBoolean());
    assertEquals("old", http.get("/v1/kv/past/price?raw&at_revision=" + counted).text());
    assertEquals(200, http.get("/v1/revert/past/price?to_revision=" + counted).status());
    assertEquals("1", http.get("/v1/kv/past/calls?raw&at_revision=" + oldest).text());
  }

  @Test
  void counterOfATransactionExpires() throws IOException {
    JsonNode done = post("/v1/txn", "{'then':[{'add':'window','delta':1,'ttl':'1s'}]}");
    assertEquals("1", done.at("/results/0/value").asText());
    Waiting.until("the counter has expired", () -> http.get("/v1/kv/window").status() == 404);
  }

  @Test
  void invalidTtlIsRefusedAlsoIfTheCounterExists() throws IOException {
    add("checked", "{'delta':1}");
    assertEquals("bad-duration", add("checked", "{'delta':1,'ttl':60}").get("code").asText());
    for (String ttl : new String[] {"0s", "1ms", "999999d"}) {
      JsonNode refusal = add("checked", "{'delta':1,'ttl':'" + ttl + "'}");
      assertEquals("ttl-out-of-range", refusal.path("code").asText(), refusal::toString);
    }
  }

  @Test
  void numberMayHaveALineEnd() throws IOException {
    http.put("/v1/kv/echoed", "41\n");
    assertEquals("42", add("echoed", "{'delta':1}").get("value").asText());
  }

  @Test
  void bareNumberComparesAsANumberAndTextAsBytes() throws IOException {
    add("ten", "{'delta':10}");
    assertTrue(holds("{'key':'ten','op':'>','value':9}"));
    assertTrue(holds("{'key':'ten','op':'<','value':'9'}"));
    add("large", "{'delta':'9223372036854775807'}");
    assertTrue(holds("{'key':'large','op':'>','value':9223372036854775806}"));
  }

  @Test
  void bareNumberMustBeAnIntegerOf64Bits() throws IOException {
    for (String number : new String[] {"1.5", "9223372036854775808", "1e30"}) {
      JsonNode refusal = post("/v1/txn", "{'if':[{'key':'k','value':" + number + "}],'then':[]}");
      assertEquals("if[0].value", refusal.get("field").asText());
    }
  }

  private static boolean holds(String condition) throws IOException {
    JsonNode done = post("/v1/txn", "{'if':[" + condition + "],'then':[],'else':[]}");
    return done.get("branch").asText().equals("then");
  }

  private static JsonNode add(String key, String body) throws IOException {
    return post("/v1/counters/" + key + ":add", body);
  }

  private static JsonNode post(String target, String body) throws IOException {
    return http.post(target, body.replace('\'', '"')).json();
  }
}
