package io.lockstep.etcd.withhttp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The cases of {@code AccessTest} that need etcd's API. */
class AccessWithEtcdTest {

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

  @Test
  void auditLogNamesLoginsAndBackups() throws Exception {
    users.mode(AuthMode.ENFORCE);
    awaitAuditLine(
        http.put("/v1/users/app", "{\"roles\":[],\"password\":\"right\"}", administrator));
    String login = "/v3/auth/authenticate";
    JsonNode wrong = awaitAuditLine(http.post(login, "{\"name\":\"app\",\"password\":\"wrong\"}"));
    assertEquals("app", wrong.path("login").asText());
    assertEquals("not_applied", wrong.path("outcome").asText());
    JsonNode right = awaitAuditLine(http.post(login, "{\"name\":\"app\",\"password\":\"right\"}"));
    assertEquals("app", right.path("login").asText());
    assertEquals("applied", right.path("outcome").asText());
    JsonNode backup = awaitAuditLine(http.get("/v1/backup", administrator));
    assertEquals("backup", backup.at("/objects/0/on").asText());
    assertEquals(4, node.audit.size(), node.audit::toString);
  }

  /** A node writes the line after the response, so the line of a later request may come first. */
  private JsonNode awaitAuditLine(Response response) throws IOException {
    String id = "\"request_id\":\"" + response.header("Request-Id") + "\"";
    Waiting.until("a line has " + id, () -> node.audit.stream().anyMatch(l -> l.contains(id)));
    String line = node.audit.stream().filter(l -> l.contains(id)).findFirst().orElseThrow();
    return new ObjectMapper().readTree(line);
  }

  @Test
  @InGroup(Group.SERVER)
  void wrongPasswordsAreLimited() throws Exception {
    users.mode(AuthMode.ENFORCE);
    http.put("/v1/users/app", "{\"roles\":[],\"password\":\"right\"}", administrator);
    String right = "{\"name\":\"app\",\"password\":\"right\"}";
    for (int i = 0; i < 12; i++) {
      assertEquals(200, http.post("/v3/auth/authenticate", right).status());
    }
    for (int i = 0; i < 10; i++) {
      String wrong = "{\"name\":\"app\",\"password\":\"" + i + "\"}";
      assertEquals(400, http.post("/v3/auth/authenticate", wrong).status());
    }
    assertEquals(429, http.post("/v3/auth/authenticate", right).status());
    String empty = "{\"name\":\"" + "a".repeat(1_000) + "\"}";
    assertEquals(400, http.post("/v3/auth/authenticate", empty).status());
  }
}
