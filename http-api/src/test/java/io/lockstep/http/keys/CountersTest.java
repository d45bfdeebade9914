package io.lockstep.http.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.RawHttpClient;
import io.lockstep.kv.command.Level;
import io.lockstep.testing.Waiting;
import java.io.IOException;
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
    assertEquals("out-of-bounds", add("rate", request).get("code").asText());
    assertEquals(3_600_000, http.get("/v1/leases/" + lease).json().get("ttl_ms").asLong());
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
