package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests that the response to a misspelled request names the valid spellings. */
class TypoTest {
  private static HttpTestNode node;
  private static RawHttpClient http;

  @BeforeAll
  static void start() {
    node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));
    http = node.client();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void unknownVerbIsRefusedWithTheKnownOnes() throws Exception {
    assertDetail(
        "there is no verb 'aquire' here, only acquire, release, renew; a colon in a name is written"
            + " %3A",
        http.post("/v1/locks/backup:aquire", "{\"ttl\":\"15s\"}"));
    assertDetail(
        "a POST here ends with a verb: :claim, :done, :reopen",
        http.post("/v1/once/nightly", "{}"));
  }

  @Test
  void unknownNameIsRefusedWithTheKnownOnes() throws Exception {
    assertDetail(
        "there is no parameter 'tttl' here, only key_b64, lease, keep_lease, ttl, if_revision,"
            + " return",
        http.put("/v1/kv/a?tttl=30s", "x"));
    assertDetail(
        "there is no field 'tokn' here, only token",
        http.post("/v1/fences/s3:advance", "{\"token\":1,\"tokn\":2}"));
  }

  @Test
  void unknownPathIsRefusedWithALinkToTheDocumentation() throws Exception {
    assertDetail(
        "nothing is served at this path; /docs shows what is",
        http.post("/v1/lock/backup:acquire", "{}"));
    assertEquals(200, http.get("/docs/").status());
  }

  private static void assertDetail(String detail, Response response) throws Exception {
    assertEquals(detail, response.json().get("detail").asText());
  }
}
