package io.lockstep.http.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** {@code /v1/tree/import} and {@code /v1/tree/compare}. */
class TreeImportTest {
  private static final String IMPORT = "/v1/tree/import";
  private static final String COMPARE = "/v1/tree/compare";
  private static final String TEAM = "team:lockstep-user";
  private static final String ANNS =
      "'acl':[{'scheme':'digest','id':'%s','rights':['read','write','create','delete','admin']}]"
          .formatted(TreeWriter.ANN.id());

  private final HttpTestNode node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));

  @AfterEach
  void stop() {
    node.close();
  }

  private JsonNode call(int status, String method, String target, String body, String... headers)
      throws IOException {
    Response response = node.client().call(method, target, body.replace('\'', '"'), headers);
    assertEquals(status, response.status(), response::text);
    return response.json();
  }

  private JsonNode send(int status, String route, String nodes, String... headers)
      throws IOException {
    return call(status, "POST", route, "{'nodes':[" + nodes + "]}", headers);
  }

  private String states(String nodes, String... headers) throws IOException {
    return send(200, COMPARE, nodes, headers).get("states").toString().replace("\"", "");
  }

  @Test
  void comparisonPredictsTheImportAndItsSize() throws Exception {
    String nodes = "{'path':'/a','children':1,'children_created':4},{'path':'/a/b','data':'x'}";
    JsonNode before = send(200, COMPARE, nodes);
    assertEquals("[missing,missing]", states(nodes));

    assertEquals(2, send(200, IMPORT, nodes).get("written").asInt());

    assertEquals("[same,same]", states(nodes));
    assertEquals(node.coordinator.view().tree().weightBytes(), before.get("bytes").asLong());
    assertEquals(1, send(200, COMPARE, "").get("root_children").asInt());
    assertEquals(0, send(200, IMPORT, nodes).get("written").asInt());
  }

  @Test
  void refusalNamesTheNodeAndWritesNothing() throws Exception {
    JsonNode problem = send(409, IMPORT, "{'path':'/a'},{'path':'/b','pzxid':999999}");

    assertEquals("nodes[1]", problem.get("field").asText());
    assertTrue(problem.get("detail").asText().contains("above the revision"));
    assertNull(node.coordinator.view().tree().node("/a"));
    assertEquals(
        "[bad_path,bad_stat,bad_acl]",
        states("{'path':''},{'path':'/a','version':-2},{'path':'/a','acl':[]}"));
  }

  @Test
  void malformedBodiesAreRefused() throws Exception {
    for (String route : List.of(IMPORT, COMPARE)) {
      call(400, "POST", route, "{}");
      send(400, route, "{}");
      send(400, route, "{'path':'/a','version':2147483648}");
      send(400, route, "{'path':'/a','ephemeral_owner':1}");
      send(400, route, "{'path':'/a','acl':[{'scheme':'ip','id':'::1','rights':['all']}]}");
      send(422, route, String.join(",", Collections.nCopies(1_001, "{'path':'/a'}")));
    }
  }

  @Test
  void aclsHideDataAndProtectParents() throws Exception {
    send(200, IMPORT, "{'path':'/a','data':'secret'," + ANNS + "}");
    String guess = "{'path':'/a','data':'guess'," + ANNS + "},{'path':'/a/b'}";

    assertEquals("[same_stat,denied]", states(guess));
    assertEquals("[different,missing]", states(guess, TreeWriter.ANN_HEADER));
    assertEquals("acl-denied", send(403, IMPORT, "{'path':'/a/b'}").get("code").asText());
    send(200, IMPORT, "{'path':'/a/b'}", TreeWriter.ANN_HEADER);
  }

  @Test
  void aclThatNamesAUserAllowsItsImportAsTheComparisonPredicts() throws Exception {
    String team = new TestUsers(node).user("team");
    send(200, IMPORT, "{'path':'/a'," + ANNS.replace(TreeWriter.ANN.id(), TEAM) + "}");

    assertEquals("[missing]", states("{'path':'/a/b'}", team));
    send(403, IMPORT, "{'path':'/a/b'}");
    send(200, IMPORT, "{'path':'/a/b'}", team);
  }

  @Test
  void bothRoutesNeedEachOfTheirPermissions() throws Exception {
    String cluster = "{'on':'cluster','may':['admin']}";
    String boss = new TestUsers(node).administrator();
    List<String> lacking =
        List.of(
            userWith("a", "{'on':'tree','may':['read','write','admin']}", boss),
            userWith("b", cluster + ",{'on':'tree','may':['read']}", boss),
            userWith("c", cluster + ",{'on':'tree','may':['write']}", boss),
            userWith("d", cluster + ",{'on':'tree','prefix':'/a/','may':['read','write']}", boss));
    String allowed = userWith("e", cluster + ",{'on':'tree','may':['read','write']}", boss);
    call(200, "POST", "/v1/auth", "{'mode':'enforce'}", boss);

    for (String route : List.of(COMPARE, IMPORT)) {
      send(401, route, "{'path':'/a'}");
      for (String user : lacking) {
        assertEquals("forbidden", send(403, route, "{'path':'/a'}", user).get("code").asText());
      }
      send(200, route, "{'path':'/a'}", allowed);
    }
  }

  @Test
  void quotaOfTheUserHolds() throws Exception {
    String boss = new TestUsers(node).administrator();
    call(200, "PUT", "/v1/quotas/users/boss", "{'object_bytes':1000}", boss);

    send(200, IMPORT, "{'path':'/a'}", boss);
    JsonNode problem = send(429, IMPORT, "{'path':'/b','data':'" + "x".repeat(1_000) + "'}", boss);
    assertEquals("user-quota-exceeded", problem.get("code").asText());
    assertNull(node.coordinator.view().tree().node("/b"));
  }

  private String userWith(String name, String permissions, String boss) throws IOException {
    call(201, "PUT", "/v1/roles/" + name, "{'permissions':[" + permissions + "]}", boss);
    return user(name, "['" + name + "']", boss);
  }

  /** Returns the header with the user's token. */
  private String user(String name, String roles, String... headers) throws IOException {
    call(201, "PUT", "/v1/users/" + name, "{'roles':" + roles + "}", headers);
    JsonNode issued = call(201, "POST", "/v1/users/" + name + ":issue", "{}", headers);
    return "Authorization: Bearer " + issued.get("token").asText();
  }
}
