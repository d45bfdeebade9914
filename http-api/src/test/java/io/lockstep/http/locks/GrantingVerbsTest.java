package io.lockstep.http.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests a GET whose path ends with a verb, as curl sends it without {@code -d}. */
class GrantingVerbsTest {
  private final HttpTestNode node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));
  private final RawHttpClient http = node.client();

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void readWithAVerbThatGrantsGets405() throws IOException {
    for (String target :
        List.of(
            "/v1/locks/x:acquire",
            "/v1/locks/a/b:c:acquire?consistency=stale",
            "/v1/semaphores/x:acquire",
            "/v1/elections/x:campaign",
            "/v1/once/x:claim",
            "/v1/shards/x:join",
            "/v1/backup-schedules/x:claim")) {
      Response refused = http.get(target);
      assertEquals(405, refused.status(), target);
      assertEquals("POST", refused.header("Allow"));
      String detail = refused.json().get("detail").asText();
      assertTrue(detail.contains("-X POST") && detail.contains("%3A"), detail);
      assertEquals(405, http.call("HEAD", target, "").status(), target);
    }
  }

  @Test
  void otherNamesWithAColonStayReadable() throws IOException {
    for (String name :
        List.of(
            "deploy:release", "x:renew", "x:campaign", "x:acquire/y", "x%3Aacquire", "acquire")) {
      Response lock = http.get("/v1/locks/" + name);
      assertEquals(200, lock.status(), name);
      assertEquals(name.replace("%3A", ":"), lock.json().get("name").asText());
    }
    http.put("/v1/kv/x:acquire", "v");
    assertEquals(200, http.get("/v1/kv/x:acquire").status());
  }

  @Test
  void ticketForANameThatEndsWithAVerbIsPolledAtItsLocation() throws IOException {
    http.post("/v1/locks/x:acquire:acquire", "{\"ttl\":\"1h\"}");
    String location =
        http.post("/v1/locks/x:acquire:acquire", "{\"keep\":true}").header("Location");
    assertTrue(location != null && location.startsWith("/v1/locks/x:acquire?"), location);
    assertEquals(202, http.get(location).status());
    assertEquals(200, http.delete(location).status());
  }
}
