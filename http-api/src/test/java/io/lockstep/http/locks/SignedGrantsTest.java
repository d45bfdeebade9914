package io.lockstep.http.locks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.http.fixture.GrantVerifier;
import io.lockstep.http.fixture.LoneNode;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockName;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.testing.Waiting;
import java.util.Base64;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Contract (Fencing tokens): a signed grant can be verified offline with the published keys. */
class SignedGrantsTest {
  private static final String KEYS = "/.well-known/jwks.json";
  @RegisterExtension static final LoneNode LONE = LoneNode.standard();

  @BeforeAll
  static void start() {
    awaitPublished();
  }

  private static void awaitPublished() {
    Waiting.until("the key is published", SignedGrantsTest::keyIsPublished);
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

  private static String signedGrant(String name) throws Exception {
    return post("/v1/locks/" + name + ":acquire", "{\"ttl\":\"1h\",\"signed\":true}")
        .json()
        .get("grant")
        .asText();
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
  void grantStatesItsHolderNameAndExpiry() throws Exception {
    long before = seconds();
    Response held =
        post(
            "/v1/locks/back%22up:acquire",
            "{\"ttl\":\"100s\",\"owner\":\"cron@db1 \\u00e4\","
                + "\"mode\":\"shared\",\"signed\":true}");
    JsonNode claims = verifiedClaims(held);
    assertEquals("lock", claims.get("kind").asText());
    assertEquals("back\"up", claims.get("name").asText());
    assertEquals("shared", claims.get("mode").asText());
    assertEquals("cron@db1 \u00e4", claims.get("owner").asText());
    assertEquals(held.json().get("token"), claims.get("token"));
    assertEquals(held.json().get("lease"), claims.get("lease"));
    assertEquals("lockstep:c-test", claims.get("iss").asText());
    assertEquals("n1", claims.get("node").asText());
    assertEquals("wall", claims.get("clock").asText());
    long issued = claims.get("iat").asLong();
    long expires = claims.get("exp").asLong();
    assertTrue(issued >= before && issued <= seconds(), claims.toString());
    assertTrue(expires <= seconds() + 100, "not later than the lease ends: " + claims);
    assertTrue(expires > before + 50, claims.toString());
    assertNull(
        verifier().verify(held.json().get("grant").asText(), expires), "the grant has expired");
  }

  @Test
  void electionsAndSemaphoresReturnSignedGrants() throws Exception {
    JsonNode elected =
        verifiedClaims(
            post("/v1/elections/s:campaign", "{\"ttl\":\"1h\",\"owner\":\"n\",\"signed\":true}"));
    assertEquals("election", elected.get("kind").asText());
    assertEquals("n", elected.get("owner").asText());
    JsonNode permits =
        verifiedClaims(
            post("/v1/semaphores/s:acquire", "{\"permits\":2,\"limit\":5,\"signed\":true}"));
    assertEquals("semaphore", permits.get("kind").asText());
    assertEquals(2, permits.get("permits").asInt());
    assertEquals(5, permits.get("limit").asInt());
  }

  @Test
  void binaryNameIsEncodedInBase64() throws Exception {
    JsonNode claims = verifiedClaims(post("/v1/locks/%ff:acquire", "{\"signed\":true}"));
    assertEquals("_w", claims.get("name_b64").asText());
    assertFalse(claims.has("name"));
  }

  @Test
  void grantIsSignedOnlyOnRequest() throws Exception {
    for (String body : List.of("{}", "{\"signed\":false}")) {
      Response held = post("/v1/locks/plain" + body.length() + ":acquire", body);
      assertFalse(held.json().has("grant") || held.json().has("grant_missing"), held.text());
    }
    assertEquals(400, LONE.http().post("/v1/locks/x:acquire", "{\"signed\":1}").status());
    assertEquals(
        400, LONE.http().post("/v1/locks/x:release", "{\"token\":1,\"signed\":true}").status());
  }

  @Test
  void forgedGrantIsRejected() throws Exception {
    String valid = signedGrant("forged");
    GrantVerifier verifier = verifier();
    assertNotNull(verifier.verify(valid, seconds()));
    String[] parts = valid.split("\\.", -1);
    String claims = new String(Base64.getUrlDecoder().decode(parts[1]), UTF_8);
    String changedClaims = encode(claims.replace("\"token\":", "\"token\":9"));
    assertNull(verifier.verify(parts[0] + "." + changedClaims + "." + parts[2], seconds()));
    String unsignedHeader = encode("{\"alg\":\"none\",\"typ\":\"lockstep-grant+jwt\"}");
    assertNull(verifier.verify(unsignedHeader + "." + parts[1] + ".", seconds()), "no signature");
    assertNull(verifier.verify(parts[0] + "." + parts[1] + ".", seconds()), "empty signature");
    // Use the public key, which anyone can read, as the secret of a symmetric algorithm.
    String header = GrantVerifier.part(valid, 0).toString().replace("EdDSA", "HS256");
    Mac mac = Mac.getInstance("HmacSHA256");
    byte[] secret = LONE.node().keys.keys().getFirst().publicKey().toArray();
    mac.init(new SecretKeySpec(secret, "HmacSHA256"));
    String signed = encode(header) + "." + parts[1];
    String forged = Base64.getUrlEncoder().encodeToString(mac.doFinal(signed.getBytes(UTF_8)));
    assertNull(verifier.verify(signed + "." + forged, seconds()));
    JsonNode foreignKeys = LONE.http().get(KEYS).json();
    ((com.fasterxml.jackson.databind.node.ObjectNode) foreignKeys.get("keys").get(0))
        .put("x", encode(SigningKey.generate().publicKey().toArray()));
    assertNull(new GrantVerifier(foreignKeys, "c-test").verify(valid, seconds()), "another key");
    assertNull(new GrantVerifier(LONE.http().get(KEYS).json(), "c-other").verify(valid, seconds()));
  }

  private static String encode(String text) {
    return encode(text.getBytes(UTF_8));
  }

  private static String encode(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  /**
   * Contract: the stored answer does not contain the signature, so a replayed response gets a new
   * one. {@code exp} is never later than the lease can last.
   */
  @Test
  void replayedGrantIsSignedForTheRemainingTime() throws Exception {
    String body = "{\"ttl\":\"1h\",\"owner\":\"r\",\"signed\":true}";
    Response first = post("/v1/locks/replay:acquire", body, "Idempotency-Key: g1");
    assertExpiresJustBefore(System.currentTimeMillis() + 3_600_000, first);
    LeaseId lease = LeaseId.parse(first.json().get("lease").asText());
    // The times in a signed grant are whole seconds.
    Waiting.until(
        "the lease has used more than a second", () -> remainingMillis(lease) < 3_598_800);
    long remainingMillis = remainingMillis(lease);
    Response again = post("/v1/locks/replay:acquire", body, "Idempotency-Key: g1");
    assertEquals("true", again.header("Idempotency-Replayed"));
    assertExpiresJustBefore(System.currentTimeMillis() + remainingMillis, again);
    assertEquals(verifiedClaims(first).get("token"), verifiedClaims(again).get("token"));
    String token = "{\"token\":" + first.json().get("token") + "}";
    post("/v1/locks/replay:release", token);
    Response late = LONE.http().post("/v1/locks/replay:acquire", body, "Idempotency-Key: g1");
    assertTrue(late.status() >= 400, late.text());
    assertFalse(late.json().has("grant"), "an ended grant is not signed");
  }

  /**
   * The remaining time at the last log entry. The wall clock cannot tell it, because cluster time
   * falls behind when the leader is paused.
   */
  private static long remainingMillis(LeaseId lease) {
    LockName name = LockName.lock(Bytes.utf8("replay"));
    return LONE.node().coordinator.view().grant(name, lease).expiresInMillis();
  }

  private static void assertExpiresJustBefore(long endsMillis, Response signed) throws Exception {
    long expiresMillis = verifiedClaims(signed).get("exp").asLong() * 1_000;
    assertTrue(expiresMillis <= endsMillis, expiresMillis + " is after " + endsMillis);
    assertTrue(expiresMillis > endsMillis - 60_000, expiresMillis + " of " + endsMillis);
  }

  @Test
  void repeatedAcquireIsSignedWithTheFirstOwner() throws Exception {
    String lease = LONE.http().post("/v1/leases", "{\"ttl\":\"1h\"}").json().get("id").toString();
    post("/v1/locks/mine:acquire", "{\"lease\":" + lease + ",\"owner\":\"first\"}");
    Response again =
        post("/v1/locks/mine:acquire", "{\"lease\":" + lease + ",\"owner\":\"b\",\"signed\":true}");
    assertEquals("first", verifiedClaims(again).get("owner").asText());
  }

  @Test
  void renewalCanReturnASignedGrant() throws Exception {
    Response held = post("/v1/locks/renewed:acquire", "{\"ttl\":\"50s\",\"owner\":\"o\"}");
    String token = "{\"signed\":true,\"token\":" + held.json().get("token") + "}";
    JsonNode claims = verifiedClaims(post("/v1/locks/renewed:renew", token));
    assertEquals("o", claims.get("owner").asText());
    assertEquals(held.json().get("token"), claims.get("token"));
    String lease = "{\"signed\":true,\"lease\":" + held.json().get("lease") + "}";
    assertEquals(
        claims.get("lease"), verifiedClaims(post("/v1/locks/renewed:renew", lease)).get("lease"));
    Response notHeld = LONE.http().post("/v1/locks/another:renew", lease);
    assertEquals(409, notHeld.status(), "a lock that the lease does not hold is not renewed");
  }

  @Test
  void pollOfATicketReturnsASignedGrant() throws Exception {
    long token = post("/v1/locks/t:acquire", "{\"ttl\":\"1h\"}").json().get("token").asLong();
    Response queued =
        LONE.http().post("/v1/locks/t:acquire", "{\"keep\":true,\"signed\":true,\"owner\":\"k\"}");
    assertEquals(202, queued.status(), queued.text());
    assertFalse(queued.json().has("grant"));
    String ticket = queued.header("Location");
    assertEquals(202, LONE.http().get(ticket + "&signed").status());
    post("/v1/locks/t:release", "{\"token\":" + token + "}");
    Response held = LONE.http().get(ticket + "&signed&wait=10s");
    assertEquals(200, held.status(), held.text());
    assertEquals("k", verifiedClaims(held).get("owner").asText());
    Response stream = LONE.http().get(ticket + "&signed", "Accept: text/event-stream");
    assertEquals(400, stream.status());
  }

  @Test
  void waitingRequestReturnsASignedGrant() throws Exception {
    long token = post("/v1/locks/w:acquire", "{\"ttl\":\"1h\"}").json().get("token").asLong();
    try (RawHttpClient.Connection waiter = LONE.http().connect()) {
      byte[] body = "{\"wait\":\"20s\",\"signed\":true,\"owner\":\"w\"}".getBytes(UTF_8);
      waiter.send("POST", "/v1/locks/w:acquire", body);
      Waiting.until(
          "the request waits",
          () -> LONE.http().get("/v1/locks/w").json().get("queue_length").asInt() == 1);
      post("/v1/locks/w:release", "{\"token\":" + token + "}");
      assertEquals("w", verifiedClaims(waiter.answer(false)).get("owner").asText());
    }
  }

  @Test
  void requestForSeveralLocksReturnsASignedGrantForEach() throws Exception {
    String body = "{\"names\":[\"many/b\",\"many/a\"],\"ttl\":\"1h\",\"signed\":true}";
    JsonNode response = post("/v1/locks:acquire", body).json();
    assertFalse(response.has("grant"), response.toString());
    assertEquals(2, response.get("grants").size());
    for (int i = 0; i < 2; i++) {
      JsonNode grant = response.get("grants").get(i);
      assertEquals(response.get("names").get(i), grant.get("name"));
      JsonNode claims = verifier().verify(grant.get("grant").asText(), seconds());
      assertNotNull(claims, response.toString());
      assertEquals(grant.get("name"), claims.get("name"));
      assertEquals(response.get("token"), claims.get("token"));
      assertEquals(response.get("lease"), claims.get("lease"));
    }
  }

  @Test
  void newKeySignsOnceItIsPublishedAndOldGrantsStayValid() throws Exception {
    String before = signedGrant("before");
    SigningKey oldKey = LONE.node().keys.keys().getFirst();
    SigningKey newKey = SigningKey.generate();
    LONE.node().keys.replace(List.of(newKey, oldKey));
    String during = signedGrant("during");
    JsonNode published = LONE.http().get(KEYS).json();
    assertNotNull(new GrantVerifier(published, "c-test").verify(during, seconds()));
    awaitPublished();
    String after = signedGrant("after");
    assertEquals(oldKey.id(), GrantVerifier.part(before, 0).get("kid").asText());
    assertEquals(newKey.id(), GrantVerifier.part(after, 0).get("kid").asText());
    assertNotNull(verifier().verify(before, seconds()));
    assertNotNull(verifier().verify(after, seconds()));
    if (published.toString().contains(newKey.id())) {
      return;
    }
    assertNull(
        new GrantVerifier(published, "c-test").verify(after, seconds()),
        "the earlier set of keys lacks the new key");
  }

  @Test
  void signedRequestWithoutAPublishedKeyIsRefused() throws Exception {
    List<SigningKey> originalKeys = LONE.node().keys.keys();
    LONE.node().keys.replace(List.of());
    try {
      Response refused = LONE.http().post("/v1/locks/none:acquire", "{\"signed\":true}");
      assertEquals(503, refused.status());
      assertEquals("key-not-published", refused.json().get("code").asText());
      assertEquals("not_applied", refused.json().get("outcome").asText());
      assertTrue(refused.json().get("retryable").asBoolean());
      assertEquals("free", LONE.http().get("/v1/locks/none").json().get("state").asText());
      assertEquals(
          503, LONE.http().post("/v1/locks/x:renew", "{\"token\":1,\"signed\":true}").status());
      assertEquals(
          200,
          LONE.http().post("/v1/locks/none:acquire", "{}").status(),
          "requests without a signature succeed");
    } finally {
      LONE.node().keys.replace(originalKeys);
    }
  }

  @Test
  void keysAreAJsonWebKeySet() throws Exception {
    Response keys = LONE.http().get(KEYS);
    assertEquals(200, keys.status());
    JsonNode key = keys.json().get("keys").get(0);
    assertEquals("OKP", key.get("kty").asText());
    assertEquals("Ed25519", key.get("crv").asText());
    assertEquals("EdDSA", key.get("alg").asText());
    assertEquals("sig", key.get("use").asText());
    assertEquals("n1", key.get("node").asText());
    assertNotEquals(0, LONE.http().get(KEYS + "?consistency=stale").json().get("keys").size());
    assertEquals(405, LONE.http().post(KEYS, "").status());
    assertEquals(400, LONE.http().get(KEYS + "?pretty").status());
  }
}
