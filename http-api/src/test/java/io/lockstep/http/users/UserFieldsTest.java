package io.lockstep.http.users;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A mistake in a request for a role, a user or a token never grants more than was meant. */
class UserFieldsTest {
  private final HttpTestNode node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));
  private final String administrator = new TestUsers(node).administrator();

  @AfterEach
  void stop() {
    node.close();
  }

  private JsonNode call(int status, String method, String target, String body) throws IOException {
    Response response = node.client().call(method, target, body.replace('\'', '"'), administrator);
    assertEquals(status, response.status(), () -> body + ": " + response.text());
    return response.json();
  }

  private JsonNode putRole(int status, String fields) throws IOException {
    return call(status, "PUT", "/v1/roles/r", "{'permissions':[{'may':['read']," + fields + "}]}");
  }

  @Test
  void tokenWithoutLifetimeOrRolesIsRefused() throws Exception {
    String issue = "/v1/users/boss:issue";
    for (String ttl : List.of("0s", "0ms", "0d")) {
      assertEquals("ttl", call(400, "POST", issue, "{'ttl':'" + ttl + "'}").get("field").asText());
    }
    assertEquals("roles", call(400, "POST", issue, "{'roles':[]}").get("field").asText());
    assertEquals(1, call(200, "GET", "/v1/users/boss", "").get("tokens").size());
    assertFalse(call(201, "POST", issue, "{}").has("expires_in_ms"));
  }

  @Test
  void permissionForTheTreeNamesANodeOrAWholeSubtree() throws Exception {
    for (String names :
        List.of("prefix:/app", "prefix:app/", "prefix:/app//", "name:/app/", "name:", "from:/a")) {
      String[] parts = names.split(":", -1);
      JsonNode problem = putRole(400, "'on':'tree','%s':'%s'".formatted(parts[0], parts[1]));
      assertEquals("permissions[0]." + parts[0], problem.get("field").asText());
    }
    putRole(201, "'on':'tree'");
    for (String names : List.of("'prefix':'/'", "'prefix':'/app/'", "'name':'/app'")) {
      putRole(200, "'on':'tree'," + names);
    }
  }

  @Test
  void permissionsForTheTreeHaveTheirOwnFieldAndSurviveARoundTrip() throws Exception {
    JsonNode role = putRole(201, "'on':'tree','prefix':'/app/'");
    assertEquals(0, role.get("permissions").size());
    assertEquals("/app/", role.at("/tree_permissions/0/prefix").asText());

    String body = "{'permissions':[],'tree_permissions':" + role.get("tree_permissions") + "}";
    assertEquals(role, call(200, "PUT", "/v1/roles/r", body));
    assertFalse(putRole(200, "'on':'key'").has("tree_permissions"));
  }

  @Test
  void nullThatWouldPermitMoreNamesIsRefused() throws Exception {
    for (String field : List.of("prefix", "name", "from", "to", "prefix_b64", "name_b64")) {
      JsonNode problem = putRole(400, "'on':'key','" + field + "':null");
      assertEquals("permissions[0]." + field, problem.get("field").asText());
    }
    putRole(400, "'on':'lock','from':'a','to':null");
    call(404, "GET", "/v1/roles/r", "");
  }

  @Test
  void nullThatPermitsNothingMoreIsAccepted() throws Exception {
    putRole(201, "'on':'key','name':null,'prefix':'a/','from':null,'to':null");
    putRole(200, "'on':'key','from':'a','to':null,'to_b64':'Yg=='");
    putRole(200, "'on':'lease','prefix':null");
    putRole(200, "'on':'key','prefix':''");
  }

  @Test
  void prefixLongerThanAnyKeyIsRefused() throws Exception {
    putRole(201, "'on':'key','prefix':'" + "k".repeat(1_025) + "'");
    putRole(400, "'on':'key','prefix':'" + "k".repeat(1_026) + "'");
  }

  @Test
  void roleThatDoesNotExistIsReportedUntilItIsCreated() throws Exception {
    String roles = "{'roles':['r','root']}";
    for (JsonNode response :
        List.of(
            call(201, "PUT", "/v1/users/app", roles),
            call(201, "POST", "/v1/users/app:issue", roles),
            call(200, "GET", "/v1/users/app", ""))) {
      assertEquals("[\"r\"]", response.path("unknown_roles").toString());
    }
    putRole(201, "'on':'key'");
    assertFalse(call(200, "PUT", "/v1/users/app", roles).has("unknown_roles"));
  }

  @Test
  void revocationWithTheTokenInPlaceOfItsIdDeletesNothing() throws Exception {
    String token = call(201, "POST", "/v1/users/boss:issue", "{}").get("token").asText();
    call(404, "DELETE", "/v1/users/boss?token=" + token, "");
    call(404, "DELETE", "/v1/users/boss?token=", "");
    assertEquals(2, call(200, "GET", "/v1/users/boss", "").get("tokens").size());
  }
}
