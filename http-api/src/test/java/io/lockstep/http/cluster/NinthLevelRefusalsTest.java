package io.lockstep.http.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.RawHttpClient;
import io.lockstep.http.fixture.RawHttpClient.Response;
import io.lockstep.http.fixture.TestNetwork;
import io.lockstep.kv.command.Level;
import io.lockstep.raft.NodeId;
import io.lockstep.service.LevelSupport;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Level 9 refuses the requests that only the rules of level 10 make safe. */
class NinthLevelRefusalsTest {
  private static HttpTestNode node;
  private static RawHttpClient http;

  @BeforeAll
  static void start() {
    NodeId self = new NodeId("n1");
    node =
        HttpTestNode.withOldData(self, List.of(self), new TestNetwork(), () -> LevelSupport.FRESH)
            .start();
    http = node.client();
    Waiting.until("the data is migrated", () -> http.get("/v1/kv/none").status() == 404);
    assertEquals(Level.NINTH, node.coordinator.view().level());
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static Response post(String target, String body) throws IOException {
    return http.post(target, body.replace('\'', '"'));
  }

  private static void assertLevelTooLow(Response response) throws IOException {
    assertEquals("level-too-low", response.json().path("code").asText(), response::text);
  }

  @Test
  void resizeMustKeepTheTasks() throws IOException {
    post("/v1/shards/orders:join", "{'worker':'a','count':2,'ttl':'1h'}");

    assertLevelTooLow(post("/v1/shards/orders:resize", "{'count':3}"));
    assertLevelTooLow(
        post("/v1/shards/orders:resize", "{'count':3,'keep_tasks':true,'if_count':2}"));
    assertEquals(200, post("/v1/shards/orders:resize", "{'count':3,'keep_tasks':true}").status());
  }

  @Test
  void forcedReleaseTakesTheOnlyHolderOfATokenOrAllHolders() throws IOException {
    String force = "/v1/locks/l?force&reason=r";
    JsonNode writer = post("/v1/locks/l:acquire", "{'ttl':'1h'}").json();
    for (int i = 0; i < 2; i++) {
      post("/v1/locks/l:acquire", "{'mode':'shared','ttl':'1h','keep':true}");
    }
    assertEquals(200, http.delete(force + "&token=" + writer.get("token")).status());
    JsonNode reader = http.get("/v1/locks/l").json().at("/holders/0");

    assertLevelTooLow(http.delete(force + "&token=" + reader.get("token")));
    assertLevelTooLow(http.delete(force + "&lease=" + reader.get("lease").asText()));
    assertEquals(2, http.delete(force).json().get("holders").asInt());
  }
}
