package io.lockstep.etcd.withhttp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.Trio;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The audit log says who changed which object, and at which revision. */
class AuditLogTest {
  private static Trio trio;
  private static RawHttpClient http;
  private static String boss;

  @BeforeAll
  static void start() {
    trio = new Trio();
    http = trio.leader.client();
    boss = new TestUsers(trio.leader).administrator();
  }

  @AfterAll
  static void stop() {
    trio.close();
  }

  private static JsonNode lineOf(Response response) throws IOException {
    return lineOf(trio.leader, response.header("Request-Id"));
  }

  private static JsonNode lineOf(HttpTestNode node, String requestId) throws IOException {
    String id = "\"request_id\":\"" + requestId + "\"";
    Waiting.until("a line has " + id, () -> node.audit.stream().anyMatch(l -> l.contains(id)));
    String line = node.audit.stream().filter(l -> l.contains(id)).findFirst().orElseThrow();
    return new ObjectMapper().readTree(line);
  }

  /** Compares with JSON text that has single quotes. */
  private static void assertChange(String expected, Response response) throws IOException {
    assertEquals(expected.replace('\'', '"'), lineOf(response).path("change").toString());
  }

  private static String items(int count, String format) {
    return IntStream.range(0, count).mapToObj(format::formatted).collect(Collectors.joining(","));
  }

  @Test
  void followerThatIsBehindLogsTheRevisionOfTheWrite() throws IOException {
    trio.restoreLeader();
    RawHttpClient follower = trio.follower.client();
    Runnable resume = trio.follower.pauseApplying();
    try {
      Response put = follower.put("/v1/kv/behind", "1");
      JsonNode line = lineOf(trio.follower, put.header("Request-Id"));
      assertEquals(put.json().get("mod_revision"), line.get("revision"));
      Response etcd = follower.post("/v3/kv/put", "{\"key\":\"YQ==\"}");
      line = lineOf(trio.follower, etcd.header("Request-Id"));
      assertEquals(etcd.json().at("/header/revision").asLong(), line.get("revision").asLong());
    } finally {
      resume.run();
    }
  }

  @Test
  void etcdWriteThatTimesOutHasAnUnknownOutcome() throws IOException {
    trio.restoreLeader();
    Runnable resume = trio.leader.pauseApplying();
    try {
      JsonNode line =
          lineOf(http.post("/v3/kv/put", "{\"key\":\"YQ==\"}", "Request-Timeout: 100ms"));
      assertEquals("unknown", line.get("outcome").asText(), line::toString);
      assertFalse(line.has("revision"), line::toString);
    } finally {
      resume.run();
    }
  }

  @Test
  void changesOfAccessNameTheirTargetButNoSecret() throws IOException {
    String permissions = "[{'on':'key','prefix':'a/','may':['read']}]";
    assertChange(
        "{'action':'put_role','role':'r','permissions':" + permissions + "}",
        http.put("/v1/roles/r", "{\"permissions\":" + permissions.replace('\'', '"') + "}", boss));
    assertChange(
        "{'action':'put_user','user':'bob','roles':['r'],'password':'set'}",
        http.put("/v1/users/bob", "{\"roles\":[\"r\"],\"password\":\"secret\"}", boss));
    Response issued = http.post("/v1/users/bob:issue", "{\"ttl\":\"1h\"}", boss);
    String id = issued.json().get("id").asText();
    assertChange(
        "{'action':'issue_token','user':'bob','token':'" + id + "','roles':[],'ttl_ms':3600000}",
        issued);
    assertChange(
        "{'action':'revoke_token','user':'bob','token':'" + id + "'}",
        http.delete("/v1/users/bob?token=" + id, boss));
    assertChange("{'action':'delete_user','user':'bob'}", http.delete("/v1/users/bob", boss));
    assertChange("{'action':'delete_role','role':'r'}", http.delete("/v1/roles/r", boss));
    assertChange(
        "{'action':'set_mode','mode':'off'}", http.post("/v1/auth", "{\"mode\":\"off\"}", boss));
    assertChange("{'action':'delete_user','user':'boss'}", http.delete("/v1/users/boss"));
  }

  @Test
  void etcdCallsAreNamed() throws IOException {
    JsonNode put = lineOf(http.post("/v3beta/kv/put", "{\"key\":\"YQ==\"}"));
    assertEquals("POST /v3/kv/put", put.get("route").asText());
    Response added = http.post("/v3/auth/role/add", "{\"name\":\"e\"}", boss);
    assertEquals("POST /v3/auth/role/add", lineOf(added).get("route").asText());
    assertChange(
        "{'action':'put_role','role':'e','permissions':[{'on':'lease','may':['read','write']},"
            + "{'on':'cluster','may':['read']}]}",
        added);
  }

  @Test
  void changesOfTheClusterNameTheirTarget() throws IOException {
    assertChange(
        "{'action':'remove_member','member':'n9'}", http.delete("/v1/cluster/members/n9", boss));
    http.put("/v1/kv/a", "1");
    assertChange(
        "{'action':'compact','revision':2}", http.post("/v3/kv/compaction", "{\"revision\":2}"));
  }

  @Test
  void allWrittenKeysAreListedBeforeTheConditions() throws IOException {
    String conditions = items(30, "{\"key\":\"c%d\",\"exists\":false}");
    String puts = items(256, "{\"put\":\"w%d\",\"value\":\"1\"}");
    JsonNode line =
        lineOf(http.post("/v1/txn", "{\"if\":[" + conditions + "],\"then\":[" + puts + "]}"));
    List<String> names = line.get("objects").findValuesAsText("name");
    assertEquals(items(256, "w%d"), String.join(",", names.subList(0, 256)));
    assertEquals(286, names.size() + line.path("more_objects").asInt());
  }

  @Test
  void transactionListsOnlyTheBranchThatRan() throws IOException {
    String body =
        "{'if':[{'key':'absent','exists':true}],'then':[{'put':'t','value':'1'}],"
            + "'else':[{'put':'e','value':'1'}]}";
    JsonNode line = lineOf(http.post("/v1/txn", body.replace('\'', '"')));
    assertEquals(List.of("e", "absent"), line.get("objects").findValuesAsText("name"));
    assertEquals("else", line.path("branch").asText());
  }

  @Test
  void retryIsMarked() throws IOException {
    assertFalse(lineOf(http.put("/v1/kv/once", "1", "Idempotency-Key: k")).has("replayed"));
    JsonNode retry = lineOf(http.put("/v1/kv/once", "1", "Idempotency-Key: k"));
    assertEquals("true", retry.path("replayed").asText());
  }

  @Test
  void undoListsItsKeys() throws IOException {
    http.post("/v1/txn", "{\"then\":[" + items(2, "{\"put\":\"u/%s\",\"value\":\"\"}") + "]}");
    long deleted = http.delete("/v1/kv/u/?prefix").json().get("revision").asLong();

    Response undone = http.post("/v1/undo/" + deleted, "");

    assertChange("{'action':'undo','revision':" + deleted + "}", undone);
    assertEquals(List.of("u/0", "u/1"), lineOf(undone).get("objects").findValuesAsText("name"));
  }
}
