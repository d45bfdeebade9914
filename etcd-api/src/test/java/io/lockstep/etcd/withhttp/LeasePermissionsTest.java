package io.lockstep.etcd.withhttp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.LeaseId;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each route that renews or ends a lease needs the present permission for what the lease holds. */
class LeasePermissionsTest {
  /** The id under {@code /v1} of the lease that has the id 7 under {@code /v3}. */
  private static final String LEASE = new LeaseId(0, 7).toString();

  private HttpTestNode node;
  private RawHttpClient http;
  private String administrator;
  private String app;

  @BeforeEach
  void holdALockAndAKey() throws IOException {
    node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));
    http = node.client();
    TestUsers users = new TestUsers(node);
    administrator = users.administrator();
    role("leases", "{'on':'lease','may':['write']},{'on':'key','may':['write']}");
    role("locks", "{'on':'lock','may':['write']}");
    role("reader", "{'on':'key','may':['read']}");
    roles("'leases','locks','reader'");
    app = users.token("app");
    users.mode(AuthMode.ENFORCE);
    assertEquals(200, post("/v3/lease/grant", "{'ID':7,'TTL':600}", app));
    assertEquals(200, post("/v1/locks/l:acquire", "{'lease':'" + LEASE + "'}", app));
    assertEquals(201, http.put("/v1/kv/k?lease=" + LEASE, "1", app).status());
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private int post(String target, String body, String token) throws IOException {
    return http.post(target, body.replace('\'', '"'), token).status();
  }

  private void put(String target, String body) throws IOException {
    assertEquals(2, http.put(target, body.replace('\'', '"'), administrator).status() / 100);
  }

  private void role(String name, String permissions) throws IOException {
    put("/v1/roles/" + name, "{'permissions':[" + permissions + "]}");
  }

  private void roles(String names) throws IOException {
    put("/v1/users/app", "{'roles':[" + names + "]}");
  }

  private List<Integer> renewByEachRoute(String token) throws IOException {
    return List.of(
        post("/v1/leases/" + LEASE + ":renew", "", token),
        post("/v1/leases:renew", "{'ids':['" + LEASE + "']}", token),
        post("/v3/lease/keepalive", "{'ID':7}", token),
        post("/v1/touch/k", "", token));
  }

  @Test
  void listPreviewsOnlyTheObjectsThatTheClientMayRead() throws IOException {
    JsonNode all = http.get("/v1/leases", administrator).json().at("/leases/0");
    assertEquals("app", all.get("user").asText());
    assertEquals(1, all.get("lock_count").asInt());
    assertEquals(List.of("l", "k"), all.get("preview").findValuesAsText("name"));
    role("leases", "{'on':'lease','may':['read']}");
    roles("'leases','reader'");
    JsonNode part = http.get("/v1/leases", app).json().at("/leases/0");
    assertEquals(List.of("k"), part.get("preview").findValuesAsText("name"));
    assertEquals(List.of(), part.findValues("lock_count"));
  }

  @Test
  void renewalHidesALostLockThatTheClientMayNotRead() throws IOException {
    assertEquals(200, http.force("/v1/locks/l?force&reason=x", administrator).status());
    String renew = "/v1/leases/" + LEASE + ":renew";
    assertEquals("l", http.post(renew, "", app).json().at("/lost/0/name").asText());
    roles("'leases'");
    JsonNode renewal = http.post(renew, "", app).json();
    assertEquals("[]", renewal.get("lost").toString());
    assertEquals("true", renewal.get("lost_incomplete").toString());
  }

  @Test
  void removedRoleStopsRenewalsAndTheRefusalNamesTheLock() throws IOException {
    assertEquals(List.of(200, 200, 200, 200), renewByEachRoute(app));
    roles("'leases','reader'");
    assertEquals(List.of(403, 403, 403, 403), renewByEachRoute(app));
    assertEquals(
        "{\"on\":\"lock\",\"may\":\"write\",\"name\":\"l\"}",
        http.post("/v1/leases/" + LEASE + ":renew", "", app).json().get("needs").toString());
    roles("'leases','locks'");
    assertEquals(List.of(200, 200, 200, 200), renewByEachRoute(app));
  }

  @Test
  void tokenOfAReadingRoleCannotRenewOrEndTheLease() throws IOException {
    String reader =
        "Authorization: Bearer "
            + http.post("/v1/users/app:issue", "{\"roles\":[\"reader\"]}", administrator)
                .json()
                .get("token")
                .asText();
    assertEquals(List.of(403, 403, 403, 403), renewByEachRoute(reader));
    assertEquals(403, http.delete("/v1/leases/" + LEASE, reader).status());
    assertEquals(403, post("/v3/lease/revoke", "{'ID':7}", reader));
    assertEquals(200, http.get("/v1/kv/k", reader).status());
    assertEquals(200, http.get("/v1/leases/" + LEASE, reader).status());
  }
}
