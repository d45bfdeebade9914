package io.lockstep.etcd.withhttp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.LoneNode;
import io.lockstep.http.fixture.Trio;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Clients without valid credentials, and users who may change nothing. */
class UnknownClientsTest {
  @RegisterExtension static final LoneNode LONE = LoneNode.standard().perTest();

  private static final String KEY = "Idempotency-Key: k";
  private static final Permission READ_KEYS =
      new Permission(ObjectKind.KEY, Permission.ALL_NAMES, true, false, false);
  private static final Permission WRITE_KEYS =
      new Permission(ObjectKind.KEY, Permission.ALL_NAMES, true, true, false);

  private HttpTestNode node;
  private RawHttpClient http;
  private TestUsers users;

  @BeforeEach
  void enforce() {
    node = LONE.node();
    http = LONE.http();
    users = new TestUsers(node);
    users.mode(AuthMode.ENFORCE);
  }

  @Test
  void requestThatNeedsNoPermissionNeedsAUser() throws IOException {
    Map<String, String> requests =
        Map.of(
            "/v1/txn", "{\"then\":[]}",
            "/v3/kv/txn", "{\"success\":[{\"request_txn\":{}}]}",
            "/v3/watch", "",
            "/v3/lease/keepalive", "");
    for (String credentials :
        List.of(
            "Accept: */*",
            "Authorization: Bearer lockstep_1_2",
            "Authorization: Bearer jwt-nobody")) {
      for (Map.Entry<String, String> request : requests.entrySet()) {
        Response response = http.post(request.getKey(), request.getValue(), credentials);
        assertEquals(401, response.status(), request + " " + credentials + response.text());
      }
      assertEquals(401, http.post("/v1/txn", "{\"then\":[]}", credentials, KEY).status());
    }
    assertNull(node.coordinator.view().request("anonymous", Bytes.utf8("k")));
  }

  @Test
  void userWhoMayChangeNothingStoresNoAnswer() throws IOException {
    String reader = users.user("reader", READ_KEYS);
    for (String body : List.of("{\"then\":[]}", "{\"then\":[{\"get\":\"a\"}]}")) {
      assertEquals(200, http.post("/v1/txn", body, reader, KEY).status());
    }
    String ended = "/v1/leases/" + endedLease();
    Response refused = http.delete(ended, reader, KEY);
    assertEquals(http.delete(ended, reader).json().get("detail"), refused.json().get("detail"));
    assertEquals(404, http.get("/v1/requests/k", reader).status());
  }

  private String endedLease() throws IOException {
    String administrator = users.administrator();
    String id = http.post("/v1/leases", "", administrator).json().get("id").asText();
    assertEquals(200, http.delete("/v1/leases/" + id, administrator).status());
    return id;
  }

  @Test
  void answerOfAFormerWriterIsStillReplayed() throws IOException {
    String user = users.user("app", WRITE_KEYS);
    String read = "{\"then\":[{\"get\":\"a\"}]}";
    assertEquals(200, http.post("/v1/txn", read, user, KEY).status());
    users.user("app", READ_KEYS);
    assertEquals("true", http.post("/v1/txn", read, user, KEY).header("Idempotency-Replayed"));
  }

  @Test
  void invalidTokenDoesNotGetThePermissionsOfAnonymous() throws IOException {
    users.user("anonymous", WRITE_KEYS);
    String revoked = users.user("app", WRITE_KEYS);
    users.apply(new AccessChange.RemoveUser("app"));
    assertEquals(201, http.put("/v1/kv/a", "1").status());
    for (String token : List.of(revoked, "Authorization: Bearer a.b.c")) {
      assertEquals(401, http.put("/v1/kv/a", "2", token).status());
      assertEquals(401, http.get("/v1/kv/a", token).status());
      assertEquals(401, http.get("/v1/kv/a?consistency=stale", token).status());
      assertEquals(401, http.get("/v1/watch/a?from=1", token).status());
      assertEquals(401, http.get("/v1/auth", token).status());
      assertEquals(401, http.post("/v3/kv/range", "{\"key\":\"YQ==\"}", token).status());
    }
  }

  @Test
  void followerThatHasNotAppliedTheRevocationAnswers401() throws IOException {
    try (Trio trio = new Trio();
        RawHttpClient.Connection own = trio.follower.client().connect();
        RawHttpClient.Connection etcd = trio.follower.client().connect()) {
      TestUsers cluster = new TestUsers(trio.leader);
      String token = cluster.user("app", WRITE_KEYS);
      cluster.mode(AuthMode.ENFORCE);
      assertEquals(404, trio.follower.client().get("/v1/kv/a", token).status());
      Runnable resume = trio.follower.pauseApplying();
      try {
        cluster.apply(new AccessChange.RemoveUser("app"));
        own.send("PUT", "/v1/kv/a", new byte[0], token);
        etcd.send(
            "POST", "/v3/kv/put", "{\"key\":\"YQ==\"}".getBytes(StandardCharsets.UTF_8), token);
        Waiting.until(
            "the follower catches up before it answers",
            () -> trio.follower.coordinator.openRequests().reads() == 2);
      } finally {
        resume.run();
      }
      assertEquals(401, own.answer(false).status());
      assertEquals(401, etcd.answer(false).status());
    }
  }

  @Test
  void observeListsAnInvalidTokenAlthoughAnonymousHasThePermission() throws IOException {
    users.user("anonymous", WRITE_KEYS);
    users.mode(AuthMode.OBSERVE);
    assertEquals(201, http.put("/v1/kv/a", "1", "Authorization: Bearer lockstep_1_2").status());
    assertEquals(1, http.get("/v1/auth", users.administrator()).json().get("would_refuse").size());
  }
}
