package io.lockstep.etcd.withhttp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.http.fixture.GrantVerifier;
import io.lockstep.http.fixture.LoneNode;
import io.lockstep.kv.command.Level;
import io.lockstep.testing.Waiting;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The cases of {@code SignedGrantsTest} that need etcd's API. */
class SignedGrantsWithEtcdTest {
  private static final String KEYS = "/.well-known/jwks.json";
  @RegisterExtension static final LoneNode LONE = LoneNode.standard();

  @BeforeAll
  static void start() {
    awaitPublished();
  }

  private static void awaitPublished() {
    Waiting.until("the key is published", SignedGrantsWithEtcdTest::keyIsPublished);
  }

  private static boolean keyIsPublished() {
    var inUse = LONE.node().coordinator.view().members().keys().inUse(LONE.node().id);
    return inUse != null && inUse.bytes().equals(LONE.node().keys.toPublish());
  }

  private static Response post(String target, String body, String... headers) throws Exception {
    Response response = LONE.http().post(target, body, headers);
    assertEquals(200, response.status(), response.text());
    return response;
  }

  private static GrantVerifier verifier() throws Exception {
    return new GrantVerifier(LONE.http().get(KEYS).json(), "c-test");
  }

  private static long seconds() {
    return System.currentTimeMillis() / 1_000;
  }

  private static JsonNode verifiedClaims(Response response) throws Exception {
    JsonNode claims = verifier().verify(response.json().get("grant").asText(), seconds());
    assertNotNull(claims, response.text());
    return claims;
  }

  @Test
  void grantOnALeaseOfAYearIsSignedForADay() throws Exception {
    Waiting.until("the level", () -> LONE.node().coordinator.view().level() == Level.NEWEST);
    post("/v3/lease/grant", "{\"ID\":7,\"TTL\":31536000}");
    Response held =
        post("/v1/locks/year:acquire", "{\"lease\":\"00000000000000070\",\"signed\":true}");
    assertTrue(held.json().get("expires_in_ms").asLong() > 300 * 86_400_000L, held::text);
    JsonNode claims = verifiedClaims(held);
    assertEquals(86_400, claims.get("exp").asLong() - claims.get("iat").asLong());
  }
}
