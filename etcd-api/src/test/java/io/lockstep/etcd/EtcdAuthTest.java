package io.lockstep.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.etcd.fixture.EtcdNodes;
import io.lockstep.frontend.fixture.BulkWrites;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Connection;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestNode;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Role;
import io.lockstep.kv.command.User;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The calls for users and roles give the responses of etcd 3.4.23. */
@Timeout(120)
class EtcdAuthTest {
  private static final int CLIENTS = 20;
  private static final String ROOT_PROTECTED = "etcdserver: invalid auth management";

  private final TestNode node = EtcdNodes.lone(HttpOptions.listen("127.0.0.1", 0));
  private final TestUsers users = new TestUsers(node);
  private final String administrator = users.administrator();

  @AfterEach
  void stop() {
    node.close();
  }

  private Response call(String name, String message, String client) throws IOException {
    return node.client()
        .post("/v3/auth/" + name, message.replace('\'', '"'), client, "Request-Timeout: 60s");
  }

  private JsonNode ok(String name, String message) throws IOException {
    Response response = call(name, message, administrator);
    assertEquals(200, response.status(), response::text);
    return response.json();
  }

  private void assertRefused(int status, String text, String name, String message)
      throws IOException {
    Response response = call(name, message, administrator);
    assertEquals(status, response.status(), response::text);
    assertTrue(response.json().get("message").asText().contains(text), response::text);
  }

  /** Sends one message for each client at the same time. Returns the sorted statuses. */
  private List<Integer> concurrently(String name, IntFunction<String> message) throws Exception {
    List<Callable<Integer>> calls =
        IntStream.range(0, CLIENTS)
            .<Callable<Integer>>mapToObj(
                i -> () -> call(name, message.apply(i), administrator).status())
            .toList();
    try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
      return clients.invokeAll(calls).stream().map(Future::resultNow).sorted().toList();
    }
  }

  @Test
  void concurrentChangesAllTakeEffect() throws Exception {
    List<Integer> allSucceed = Collections.nCopies(CLIENTS, 200);
    ok("user/add", "{'name':'app'}");
    assertEquals(allSucceed, concurrently("role/add", i -> "{'name':'r" + i + "'}"));
    assertEquals(allSucceed, concurrently("user/grant", i -> "{'user':'app','role':'r" + i + "'}"));
    assertEquals(CLIENTS, ok("user/get", "{'name':'app'}").get("roles").size());
    assertEquals(
        allSucceed,
        concurrently("role/grant", i -> "{'name':'r0','perm':{'key':'" + (1000 + i) + "'}}"));
    assertEquals(CLIENTS, ok("role/get", "{'role':'r0'}").get("perm").size());
  }

  @Test
  void concurrentCreationsOfOneRoleHaveOneWinner() throws Exception {
    List<Integer> statuses = concurrently("role/add", i -> "{'name':'same'}");
    assertEquals(200, statuses.getFirst());
    assertEquals(Collections.nCopies(CLIENTS - 1, 412), statuses.subList(1, CLIENTS));
  }

  @Test
  void rootIsSetUpAsInEtcdAndKeepsItsRoleWhileAuthIsEnabled() throws Exception {
    ok("role/add", "{'name':'root'}");
    ok("role/grant", "{'name':'root','perm':{'key':'AA==','range_end':'AA=='}}");
    ok("user/add", "{'name':'root'}");
    ok("user/grant", "{'user':'root','role':'root'}");
    ok("enable", "{}");
    assertRefused(400, ROOT_PROTECTED, "user/revoke", "{'name':'root','role':'root'}");
    assertRefused(400, ROOT_PROTECTED, "user/delete", "{'name':'root'}");
    assertRefused(400, ROOT_PROTECTED, "role/delete", "{'role':'root'}");
    assertRefused(400, ROOT_PROTECTED, "role/revoke", "{'role':'root','key':'AA=='}");
    assertEquals("[\"root\"]", ok("user/get", "{'name':'root'}").get("roles").toString());
    ok("disable", "{}");
    ok("user/revoke", "{'name':'root','role':'root'}");
    ok("user/delete", "{'name':'root'}");
  }

  @Test
  void permissionForTheTreeIsHiddenAndSurvivesChangesOfItsRole() throws Exception {
    Permission onTree = new Permission(ObjectKind.TREE, Permission.ALL_NAMES, true, true, false);
    Role role = new Role("zk", List.of(onTree));
    users.apply(new AccessChange.PutRole(role));

    ok("role/grant", "{'name':'zk','perm':{'key':'YQ=='}}");
    assertEquals(1, ok("role/get", "{'role':'zk'}").get("perm").size());
    ok("role/revoke", "{'role':'zk','key':'YQ=='}");

    assertEquals(role, node.coordinator.view().access().role("zk"));
  }

  @Test
  void userReadsOnlyItsOwnUserAndRoles() throws Exception {
    String app = users.user("app", reads("a"));
    users.user("anonymous", reads("b"));
    users.mode(AuthMode.ENFORCE);
    assertEquals(
        "role-of-app", call("user/get", "{'name':'app'}", app).json().at("/roles/0").asText());
    assertEquals(
        "YQ==", call("role/get", "{'role':'role-of-app'}", app).json().at("/perm/0/key").asText());
    for (String other : List.of("boss", "missing", "root", "role-of-anonymous")) {
      assertEquals(403, call("user/get", "{'name':'" + other + "'}", app).status());
      assertEquals(403, call("role/get", "{'role':'" + other + "'}", app).status());
    }
    assertEquals(403, call("user/list", "{}", app).status());
    assertEquals(401, call("user/get", "{'name':'anonymous'}", "Accept: */*").status());
  }

  @Test
  void changePastALimitNamesTheLimit() throws Exception {
    List<String> roles = IntStream.range(100, 100 + User.ROLES_MAX).mapToObj(i -> "r" + i).toList();
    users.apply(new AccessChange.PutUser("app", roles, null));
    users.apply(
        new AccessChange.PutRole(
            new Role("full", Collections.nCopies(Role.PERMISSIONS_MAX, reads("a")))));
    assertRefused(412, "at most 100 roles", "user/grant", "{'user':'app','role':'full'}");
    assertRefused(
        412, "at most 100 permissions", "role/grant", "{'name':'full','perm':{'key':'Yg=='}}");
    assertRefused(400, "is reserved", "user/add", "{'name':'lockstep'}");
  }

  @Test
  void forbiddenWatchIsCanceledAndAuditedWhileOthersOfTheStreamRun() throws Exception {
    RawHttpClient http = node.client();
    users.mode(AuthMode.ENFORCE);
    String app = users.user("app", reads("a"));
    String body = "{\"create_request\":{\"key\":\"Yg==\"}}{\"create_request\":{\"key\":\"YQ==\"}}";
    try (Connection watch = http.connect()) {
      watch.send("POST", "/v3/watch", body.getBytes(StandardCharsets.UTF_8), app);
      assertEquals(200, watch.head().status());
      String canceled =
          "\"watch_id\":\"-1\",\"created\":true,\"canceled\":true,\"cancel_reason\":\"rpc error:"
              + " code = PermissionDenied desc = etcdserver: permission denied\"";
      assertTrue(next(watch).contains(canceled));
      assertTrue(next(watch).contains("\"created\":true}"));
      BulkWrites.putOne(node, "b", "hidden");
      BulkWrites.putOne(node, "a", "shown");
      assertTrue(next(watch).contains("\"events\":[{\"kv\":{\"key\":\"YQ==\""));
    }
    Waiting.until(
        "the audit log has the refusal",
        () ->
            node.audit.stream()
                .anyMatch(line -> line.contains("\"name\":\"b\"") && line.contains("not_applied")));
  }

  private static String next(Connection stream) throws IOException {
    return new String(stream.chunk(), StandardCharsets.UTF_8);
  }

  private static Permission reads(String key) {
    return new Permission(ObjectKind.KEY, KeyRange.of(Bytes.utf8(key)), true, false, false);
  }
}
