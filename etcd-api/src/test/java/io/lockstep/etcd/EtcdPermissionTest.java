package io.lockstep.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.etcd.gateway.GrpcProxy;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.RawHttpClient;
import io.lockstep.http.fixture.RawHttpClient.Connection;
import io.lockstep.http.fixture.RawHttpClient.Response;
import io.lockstep.http.fixture.TestUsers;
import io.lockstep.http.server.HttpOptions;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Verb;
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

  /**
   * One line per call: its name, its message, its status with sufficient permissions, and the
   * permissions it needs. The calls use the key {@code a}, which does not exist during the proclaim
   * call. Lease 7 belongs to another user.
   */
  private static final List<String> CALLS =
      List.of(
          "kv/range | {'key':'YQ=='} | 200 | key read",
          "kv/put | {'key':'YQ==','value':'MQ==','prev_kv':true} | 200 | key read, key write",
          "kv/put | {'key':'YQ==','value':'MQ==','lease':7} | 200 | key write, lease admin",
          "kv/deleterange | {'key':'YQ==','prev_kv':true} | 200 | key read, key write",
          "kv/txn | {'compare':[{'key':'YQ==','target':'VALUE','value':'MQ=='}],"
              + "'failure':[{'request_put':{'key':'YQ=='}}]} | 200 | key read, key write",
          "kv/compaction | {'revision':1} | 200 | cluster admin",
          "lease/grant | {'TTL':60} | 200 | lease write",
          "kv/lease/grant | {'TTL':60} | 200 | lease write",
          "lease/revoke | {'ID':7} | 200 | lease admin",
          "kv/lease/revoke | {'ID':7} | 200 | lease admin",
          "lease/timetolive | {'ID':7} | 200 | lease read",
          "kv/lease/timetolive | {'ID':7} | 200 | lease read",
          "lease/leases | {} | 200 | lease read",
          "kv/lease/leases | {} | 200 | lease read",
          "lease/keepalive | {'ID':7} | 200 | lease admin",
          "kv/lease/keepalive | {'ID':7} | 200 | lease admin",
          "watch | {'create_request':{'key':'YQ=='}} | 200 | key read",
          "lock/lock | {'name':'YQ=='} | 200 | lease write, key read, key write",
          "lock/unlock | {'key':'YQ=='} | 200 | key write",
          "election/campaign | {'name':'Yg=='} | 200 | lease write, key read, key write",
          "election/proclaim | {'leader':{'key':'YQ=='}} | 400 | key read, key write",
          "election/resign | {'leader':{'key':'YQ=='}} | 200 | key read, key write",
          "election/leader | {'name':'Yg=='} | 200 | key read",
          "election/observe | {'name':'Yg=='} | 200 | key read",
          "maintenance/snapshot | {} | 200 | backup read",
          "cluster/member/list | {} | 200 | cluster read",
          "cluster/member/add | {'peerURLs':['http://a:1']} | 501 | cluster admin",
          "cluster/member/update | {'ID':5} | 404 | cluster admin",
          "cluster/member/remove | {'ID':5} | 404 | cluster admin",
          "cluster/member/promote | {'ID':5} | 404 | cluster admin",
          "maintenance/status | {} | 200 | cluster read",
          "maintenance/alarm | {} | 200 | cluster read",
          "maintenance/defragment | {} | 200 | cluster admin",
          "maintenance/hash | {} | 200 | cluster read",
          "maintenance/hashkv | {} | 200 | cluster read",
          "maintenance/transfer-leadership | {'targetID':5} | 412 | cluster write",
          "auth/user/list | {} | 200 | user read",
          "auth/user/get | {'name':'boss'} | 200 | user read",
          "auth/role/list | {} | 200 | user read",
          "auth/role/get | {'role':'root'} | 200 | user read",
          "auth/role/add | {'name':'new'} | 200 | user admin",
          "auth/role/grant | {'name':'new','perm':{'key':'YQ=='}} | 200 | user admin",
          "auth/user/add | {'name':'eve','password':'p'} | 200 | user admin",
          "auth/user/changepw | {'name':'eve','password':'q'} | 200 | user admin",
          "auth/user/grant | {'user':'eve','role':'new'} | 200 | user admin",
          "auth/user/revoke | {'name':'eve','role':'new'} | 200 | user admin",
          "auth/role/revoke | {'role':'new','key':'YQ=='} | 200 | user admin",
          "auth/role/delete | {'role':'new'} | 200 | user admin",
          "auth/user/delete | {'name':'eve'} | 200 | user admin",
          "auth/enable | {} | 412 | user admin",
          "auth/disable | {} | 200 | user admin",
          "auth/authenticate | {'name':'boss','password':'x'} | 400 | nothing",
          "auth/status | {} | 200 | nothing");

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

  private record Call(String name, String message, int status, List<Permission> needs) {
    static Call of(String line) {
      List<String> parts = List.of(line.split(" \\| ", -1));
      List<Permission> needs = new ArrayList<>();
      for (String need : parts.get(3).split(", ", -1)) {
        int space = need.indexOf(' ');
        if (space > 0) {
          needs.add(
              permission(ObjectKind.ofText(need.substring(0, space)), need.substring(space + 1)));
        }
      }
      return new Call(
          parts.get(0), parts.get(1).replace('\'', '"'), Integer.parseInt(parts.get(2)), needs);
    }
  }

  private static Permission permission(ObjectKind on, String verb) {
    Verb may = Verb.ofText(verb);
    return new Permission(
        on, Permission.ALL_NAMES, may == Verb.READ, may == Verb.WRITE, may == Verb.ADMIN);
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
    for (String line : CALLS) {
      Call call = Call.of(line);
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

  private void expect(int status, Call call, List<String> faults, String with, String... headers)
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

  /** A new call needs a line in {@link #CALLS}. */
  @Test
  void allCallsAreListed() {
    TreeSet<String> served = new TreeSet<>();
    EtcdMethods.all().forEach(method -> served.addAll(method.paths()));
    TreeSet<String> listed = new TreeSet<>();
    CALLS.forEach(line -> listed.add(Call.of(line).name()));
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
