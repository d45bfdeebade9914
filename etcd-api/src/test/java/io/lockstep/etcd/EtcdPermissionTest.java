package io.lockstep.etcd;

import static io.lockstep.etcd.ExampleCall.permission;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.etcd.fixture.EtcdNodes;
import io.lockstep.etcd.gateway.GrpcProxy;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Connection;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestNode;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Permissions for etcd's calls, and etcd's calls for users, roles and passwords. */
@Timeout(120)
class EtcdPermissionTest {
  private static final String WRONG = "Authorization: lockstep_0123_wrong";

  private TestNode node;
  private RawHttpClient http;
  private TestUsers users;
  private String administrator;

  @BeforeEach
  void start() {
    node = EtcdNodes.lone(HttpOptions.listen("127.0.0.1", 0));
    http = node.client();
    users = new TestUsers(node);
    administrator = users.administrator();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @InGroup(Group.ETCD)
  @Test
  void eachCallNeedsItsPermissions() throws Exception {
    checkEachCall(401);
  }

  /** As in etcd, a gRPC call without credentials is an invalid argument. */
  @Test
  void eachCallNeedsItsPermissionsOverGrpc() throws Exception {
    try (GrpcProxy proxy = new GrpcProxy(node.port())) {
      http = proxy.client();
      checkEachCall(400);
    }
  }

  private void checkEachCall(int statusWithoutCredentials) throws Exception {
    users.mode(AuthMode.ENFORCE);
    List<String> faults = new ArrayList<>();
    int number = 0;
    for (ExampleCall call : ExampleCall.all()) {
      number++;
      if (call.needs().isEmpty()) {
        expect(call.status(), call, faults, "without credentials");
        continue;
      }
      expect(statusWithoutCredentials, call, faults, "without credentials");
      expect(401, call, faults, "with a wrong token", WRONG);
      for (Permission missing : call.needs()) {
        List<Permission> others = new ArrayList<>(call.needs());
        others.remove(missing);
        others.add(permission(ObjectKind.FENCE, "admin"));
        String low = users.user("low" + number, others.toArray(Permission[]::new));
        if (call.name().equals("watch")) {
          assertTrue(ok("watch", call.message(), low).at("/result/canceled").asBoolean());
        } else {
          expect(403, call, faults, "without " + missing, low);
        }
      }
      String able = users.user("able" + number, call.needs().toArray(Permission[]::new));
      expect(call.status(), call, faults, "with all permissions", able);
      users.mode(AuthMode.ENFORCE);
    }
    assertEquals("", String.join("\n", faults));
  }

  private void expect(
      int status, ExampleCall call, List<String> faults, String with, String... headers)
      throws IOException {
    http.post("/v3/lease/grant", "{\"ID\":7,\"TTL\":600}", administrator);
    try (Connection connection = http.connect()) {
      byte[] message = call.message().getBytes(StandardCharsets.UTF_8);
      List<String> all = new ArrayList<>(List.of(headers));
      if (call.name().startsWith("auth/")) {
        // On a busy machine, the hash of a password can outlast the default timeout.
        all.add("Request-Timeout: 30s");
      }
      connection.send("POST", "/v3/" + call.name(), message, all.toArray(String[]::new));
      // The body of a stream does not end.
      int received = connection.head().status();
      if (received != status) {
        faults.add(call.name() + " " + with + ": " + received);
      }
    }
  }

  /** A new call needs a line in {@link ExampleCall}. */
  @Test
  void allCallsAreListed() {
    TreeSet<String> served = new TreeSet<>();
    EtcdMethods.all().forEach(method -> served.addAll(method.paths()));
    TreeSet<String> listed = new TreeSet<>();
    ExampleCall.all().forEach(call -> listed.add(call.name()));
    assertEquals(listed, served);
  }

  private JsonNode ok(String call, String message, String... headers) throws IOException {
    Response response = http.post("/v3/" + call, message.replace('\'', '"'), headers);
    assertEquals(200, response.status(), () -> call + ": " + response.text());
    return response.json();
  }

  /** Makes the calls for which a user of etcd needs only permissions on keys. */
  private void useLeasesLocksAndMembers(String token) throws IOException {
    ok("lease/grant", "{'ID':77,'TTL':600}", token);
    assertEquals("600", ok("lease/keepalive", "{'ID':77}", token).at("/result/TTL").asText());
    JsonNode lock = ok("lock/lock", "{'name':'YTI=','lease':77}", token);
    ok("lock/unlock", "{'key':" + lock.get("key") + "}", token);
    ok("election/campaign", "{'name':'YTM=','lease':77,'value':'MQ=='}", token);
    ok("lease/timetolive", "{'ID':77,'keys':true}", token);
    ok("lease/leases", "{}", token);
    ok("lease/revoke", "{'ID':77}", token);
    ok("cluster/member/list", "{}", token);
    ok("maintenance/status", "{}", token);
  }

  @Test
  void comparisonWithANegativeNumberNeedsOnlyThePermissionForItsKey() throws Exception {
    KeyRange own = KeyRange.prefix(Bytes.utf8("a"));
    String token = users.user("app", new Permission(ObjectKind.KEY, own, true, true, false));
    users.mode(AuthMode.ENFORCE);
    ok("kv/put", "{'key':'YQ=='}", token);
    for (String target :
        List.of("'MOD','mod_revision'", "'CREATE','create_revision'", "'VERSION','version'")) {
      for (String result : List.of("EQUAL", "LESS", "GREATER", "NOT_EQUAL")) {
        String txn =
            "{'compare':[{'key':'KEY','result':'" + result + "','target':" + target + ":-1}]}";
        boolean holds = result.equals("GREATER") || result.equals("NOT_EQUAL");
        for (String key : List.of("YQ==", "YTE=")) {
          JsonNode response = ok("kv/txn", txn.replace("KEY", key), token);
          assertEquals(holds, response.path("succeeded").asBoolean(), txn);
        }
        String foreign = txn.replace("KEY", "Yg==").replace('\'', '"');
        assertEquals(403, http.post("/v3/kv/txn", foreign, token).status(), txn);
      }
    }
  }

  @Test
  void passwordGivesATokenWithTheRolesOfTheUser() throws Exception {
    ok("auth/role/add", "{'name':'app'}", administrator);
    ok(
        "auth/role/grant",
        "{'name':'app','perm':{'permType':'READWRITE','key':'YQ==','range_end':'Yg=='}}",
        administrator);
    ok("auth/user/add", "{'name':'app','password':'secret'}", administrator);
    ok("auth/user/grant", "{'user':'app','role':'app'}", administrator);
    ok("auth/user/add", "{'name':'root','options':{'no_password':true}}", administrator);
    ok("auth/user/grant", "{'user':'root','role':'root'}", administrator);
    ok("auth/enable", "{}", administrator);
    assertTrue(ok("auth/status", "{}").get("enabled").asBoolean());
    String login = "{'name':'app','password':'secret'}";
    String token = "Authorization: " + ok("auth/authenticate", login).get("token").asText();
    ok("kv/put", "{'key':'YTE=','value':'MQ=='}", token);
    assertEquals(403, http.post("/v3/kv/put", "{\"key\":\"Yg==\"}", token).status());
    useLeasesLocksAndMembers(token);
    assertEquals(
        400,
        http.post("/v3/auth/authenticate", "{\"name\":\"app\",\"password\":\"wrong\"}").status());
    assertEquals(
        400, http.post("/v3/auth/authenticate", "{\"name\":\"root\",\"password\":\"\"}").status());
    JsonNode role = ok("auth/role/get", "{'role':'app'}", administrator);
    assertEquals(
        "[{\"permType\":\"READWRITE\",\"key\":\"YQ==\",\"range_end\":\"Yg==\"}]",
        role.get("perm").toString());
    assertEquals(
        "[\"app\"]", ok("auth/user/get", "{'name':'app'}", administrator).get("roles").toString());
    ok("auth/user/changepw", "{'name':'app','password':'next'}", administrator);
    assertEquals(
        400,
        http.post("/v3/auth/authenticate", "{\"name\":\"app\",\"password\":\"secret\"}").status());
    ok("auth/user/revoke", "{'name':'app','role':'app'}", administrator);
    String key = "{\"key\":\"YQ==\"}";
    assertEquals(401, http.post("/v3/kv/range", key, token).status(), "the password has changed");
    login = "{'name':'app','password':'next'}";
    token = "Authorization: " + ok("auth/authenticate", login).get("token").asText();
    assertEquals(403, http.post("/v3/kv/range", key, token).status());
    ok("auth/disable", "{}", administrator);
    ok("kv/range", "{'key':'YQ=='}");
  }
}
