package io.lockstep.http.users;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.RawHttpClient.Stream;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Users, tokens and permissions over HTTP. */
class AccessTest {
  private static final Permission LEASES = all(ObjectKind.LEASE);

  private HttpTestNode node;
  private RawHttpClient http;
  private TestUsers users;
  private String administrator;

  @BeforeEach
  void start() {
    node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));
    http = node.client();
    users = new TestUsers(node);
    administrator = users.administrator();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private static Permission all(ObjectKind kind) {
    return new Permission(kind, Permission.ALL_NAMES, true, true, false);
  }

  private static Permission keys(String prefix) {
    return new Permission(ObjectKind.KEY, KeyRange.prefix(Bytes.utf8(prefix)), true, true, false);
  }

  @Test
  void eachUserReachesOnlyItsOwnKeys() throws Exception {
    String app = users.user("app", keys("app/"));
    users.mode(AuthMode.ENFORCE);
    assertEquals(201, http.put("/v1/kv/app/x", "1", app).status());
    assertEquals(200, http.get("/v1/kv/app/?prefix", app).status());
    Response outside = http.put("/v1/kv/other/x", "1", app);
    assertEquals(403, outside.status());
    JsonNode needs = outside.json().path("needs");
    assertEquals("{\"on\":\"key\",\"may\":\"write\",\"name\":\"other/x\"}", needs.toString());
    assertEquals(403, http.get("/v1/kv/?prefix", app).status(), "only a part of the range");
    assertEquals(401, http.get("/v1/kv/app/x").status());
    assertEquals("Bearer", http.get("/v1/kv/app/x").header("WWW-Authenticate"));
  }

  @Test
  void observedRequestsAreServedAndListed() throws Exception {
    users.mode(AuthMode.OBSERVE);
    for (int i = 0; i < 3; i++) {
      assertEquals(2, http.put("/v1/kv/a", "1").status() / 100);
    }
    assertEquals(200, http.get("/v1/kv/a").status());
    JsonNode refused = http.get("/v1/auth", administrator).json().path("would_refuse");
    assertEquals(2, refused.size(), refused::toString);
    assertEquals(3, refused.get(0).path("count").asInt());
    assertEquals("write", refused.get(0).at("/needs/may").asText());
    assertFalse(http.get("/v1/auth").json().has("would_refuse"), "only administrators see it");
  }

  @Test
  void usersAreProtectedWhilePermissionsAreOff() throws Exception {
    assertEquals(401, http.put("/v1/users/eve", "{\"roles\":[\"root\"]}").status());
    assertEquals(401, http.post("/v1/auth", "{\"mode\":\"enforce\"}").status());
    assertEquals(401, http.get("/v1/users").status());
    assertEquals(201, http.put("/v1/users/bob", "{\"roles\":[]}", administrator).status());
  }

  /** Versions without users ignored the Authorization header, so clients may still send it. */
  @Test
  void unknownCredentialsAreIgnoredWhilePermissionsAreOff() throws Exception {
    assertEquals(201, http.put("/v1/kv/a", "1", "Authorization: Basic Ym9iOnB3").status());
    assertEquals(200, http.get("/v1/kv/a", "Authorization: Bearer lockstep_1_2").status());
  }

  @Test
  void revokedTokenEndsWatchesAndWaits() throws Exception {
    String app = users.user("app", keys(""), all(ObjectKind.LOCK), LEASES);
    users.mode(AuthMode.ENFORCE);
    assertEquals(
        200, http.post("/v1/locks/busy:acquire", "{\"ttl\":\"60s\"}", administrator).status());
    try (Stream watch = new Stream(http.connect(), "/v1/watch/a", app);
        RawHttpClient.Connection waiting = http.connect()) {
      watch.next();
      waiting.send(
          "POST",
          "/v1/locks/busy:acquire",
          "{\"ttl\":\"60s\",\"wait\":\"50s\"}".getBytes(StandardCharsets.UTF_8),
          app);
      Waiting.until("the client waits", () -> node.coordinator.openRequests().lockWaits() == 1);
      users.apply(new AccessChange.RemoveUser("app"));
      Response ended = waiting.answer(false);
      assertEquals(401, ended.status(), ended::text);
      assertEquals("unknown", ended.json().get("outcome").asText(), "it may just have succeeded");
      assertTrue(isCut(watch), "the watch ends");
    }
    Waiting.until("no client waits", () -> node.coordinator.openRequests().lockWaits() == 0);
  }

  private static boolean isCut(Stream watch) {
    try {
      while (true) {
        watch.next();
      }
    } catch (IOException | RuntimeException | AssertionError end) {
      return true;
    }
  }

  @Test
  void tokenOfAnotherIssuerNamesTheUser() throws Exception {
    users.user("system:serviceaccount:billing:api", keys("billing/"));
    users.mode(AuthMode.ENFORCE);
    String pod = "Authorization: Bearer jwt-system:serviceaccount:billing:api";
    assertEquals(201, http.put("/v1/kv/billing/x", "1", pod).status());
    assertEquals(403, http.put("/v1/kv/x", "1", pod).status());
    assertEquals(401, http.put("/v1/kv/x", "1", "Authorization: Bearer jwt-lockstep").status());
    String refusal = http.get("/v1/kv/x", "Authorization: Bearer jwt-a/b").text();
    assertTrue(refusal.contains("'a/b' cannot be a user"), refusal);
    assertEquals(401, http.put("/v1/kv/x", "1", "Authorization: Bearer a.b.c").status());
  }

  @Test
  void watchEndsWhenTheTokenOfAnotherIssuerExpires() throws Exception {
    users.user("pod", keys(""));
    users.mode(AuthMode.ENFORCE);
    String brief = "Authorization: Bearer brief-pod";
    try (Stream watch = new Stream(http.connect(), "/v1/watch/a", brief)) {
      watch.next();
      assertTrue(isCut(watch));
    }
  }

  @Test
  void leaseBelongsToTheUserWhoCreatedIt() throws Exception {
    String app = users.user("app", LEASES, keys("app/"));
    String other = users.user("other", LEASES, keys("other/"));
    users.mode(AuthMode.ENFORCE);
    String lease = "/v1/leases/" + http.post("/v1/leases", "", app).json().get("id").asText();
    assertEquals(200, http.post(lease + ":renew", "", app).status());
    assertEquals(403, http.post(lease + ":renew", "", other).status());
    assertEquals(403, http.delete(lease, other).status());
    String id = lease.substring("/v1/leases/".length());
    assertEquals(201, http.put("/v1/kv/app/x?lease=" + id, "1", app).status());
    assertEquals(403, http.put("/v1/kv/other/x?lease=" + id, "1", other).status());
    JsonNode seen = http.get(lease + "?attached", other).json();
    assertEquals(0, seen.get("key_count").asInt(), "names that others may not read are hidden");
    assertEquals("[]", seen.get("keys").toString());
    assertEquals("[\"app/x\"]", http.get(lease + "?attached", app).json().get("keys").toString());
  }

  /** A client may send the same request again after it got credentials. */
  @Test
  void retryWithCredentialsGetsTheFirstAnswer() throws Exception {
    assertEquals(201, http.put("/v1/kv/a", "1", "Idempotency-Key: k").status());
    Response retry = http.put("/v1/kv/a", "1", "Idempotency-Key: k", administrator);
    assertEquals("true", retry.header("Idempotency-Replayed"));
    assertEquals(201, retry.status());
  }

  /** The client learns whether the first attempt took effect, and nothing else. */
  @Test
  void retryWithoutPermissionReportsTheOutcome() throws Exception {
    String app = users.user("app", keys(""));
    users.mode(AuthMode.ENFORCE);
    assertEquals(201, http.put("/v1/kv/a", "1", "Idempotency-Key: k", app).status());
    users.user("app", keys("elsewhere/"));
    Response retry = http.put("/v1/kv/a", "1", "Idempotency-Key: k", app);
    assertEquals(403, retry.status());
    assertEquals("applied", retry.json().get("outcome").asText());
    Response other = http.put("/v1/kv/a", "1", "Idempotency-Key: k2", app);
    assertEquals("not_applied", other.json().get("outcome").asText());
    users.apply(new AccessChange.RemoveUser("app"));
    Response revoked = http.put("/v1/kv/a", "1", "Idempotency-Key: k", app);
    assertEquals(401, revoked.status());
    assertEquals("unknown", revoked.json().get("outcome").asText());
  }

  @Test
  void auditLogNamesTheUserAndTheObjectsButNoValue() throws Exception {
    String app = users.user("app", keys("app/"));
    users.mode(AuthMode.ENFORCE);
    JsonNode write = awaitAuditLine(http.put("/v1/kv/app/x", "secret value", app));
    assertEquals("app", write.get("user").asText());
    assertEquals("127.0.0.1", write.get("from").asText());
    assertEquals("app/x", write.at("/objects/0/name").asText());
    assertEquals("applied", write.get("outcome").asText());
    assertFalse(write.toString().contains("secret"), write::toString);
  }

  @Test
  void auditLogHasRefusedReadsButNoAllowedOnes() throws Exception {
    String app = users.user("app", keys("app/"));
    users.mode(AuthMode.ENFORCE);
    // The lines of one connection keep their order, so a line of the first read would be there.
    try (RawHttpClient.Connection connection = http.connect()) {
      connection.send("GET", "/v1/kv/app/?prefix", new byte[0], app);
      assertEquals(200, connection.answer(false).status());
      connection.send("GET", "/v1/kv/other", new byte[0], app);
      assertEquals(403, awaitAuditLine(connection.answer(false)).get("status").asInt());
    }
    assertEquals(1, node.audit.size(), node.audit::toString);
  }

  @Test
  void auditLineOfARefusedRequestNamesTheRefusedObjectFirst() throws Exception {
    String app = users.user("app", keys("app/"));
    users.mode(AuthMode.ENFORCE);
    assertAuditedAsRefused("other", 1, http.get("/v1/kv/other", app));
    assertAuditedAsRefused("other", 1, http.put("/v1/kv/other", "1", app));
    String steps = "{\"put\":\"app/x\",\"value\":\"1\"},{\"put\":\"other\",\"value\":\"1\"}";
    assertAuditedAsRefused("other", 2, http.post("/v1/txn", "{\"then\":[" + steps + "]}", app));
    assertEquals(3, node.audit.size(), node.audit::toString);
  }

  private void assertAuditedAsRefused(String first, int objects, Response response)
      throws IOException {
    assertEquals(403, response.status());
    JsonNode line = awaitAuditLine(response);
    assertEquals(first, line.at("/objects/0/name").asText(), line::toString);
    assertEquals(objects, line.get("objects").size(), line::toString);
  }

  /** A node writes the line after the response, so the line of a later request may come first. */
  private JsonNode awaitAuditLine(Response response) throws IOException {
    String id = "\"request_id\":\"" + response.header("Request-Id") + "\"";
    Waiting.until("a line has " + id, () -> node.audit.stream().anyMatch(l -> l.contains(id)));
    String line = node.audit.stream().filter(l -> l.contains(id)).findFirst().orElseThrow();
    return new ObjectMapper().readTree(line);
  }
}
