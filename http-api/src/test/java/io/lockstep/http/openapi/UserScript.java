package io.lockstep.http.openapi;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.kv.command.AccessToken;
import java.io.IOException;
import java.util.Collections;

/** Makes the operations on users and roles return each of their statuses. */
final class UserScript {
  private final Contract contract;
  private final RawHttpClient http;
  private final String administrator;

  UserScript(Contract contract, HttpTestNode node) {
    this.contract = contract;
    this.http = node.client();
    this.administrator = new TestUsers(node).administrator();
  }

  private Response request(int status, String method, String target, String body)
      throws IOException {
    return contract.request(http, status, method, target, body, administrator);
  }

  private static String many(String element) {
    return String.join(",", Collections.nCopies(101, element));
  }

  void run() throws IOException {
    String role = "{\"permissions\":[{\"on\":\"key\",\"prefix\":\"app/\",\"may\":[\"read\"]}]}";
    request(201, "PUT", "/v1/roles/app", role);
    request(200, "PUT", "/v1/roles/app", role);
    request(200, "GET", "/v1/roles/app", "");
    request(200, "GET", "/v1/roles", "");
    request(404, "GET", "/v1/roles/none", "");
    request(422, "PUT", "/v1/roles/root", role);
    request(201, "PUT", "/v1/users/alice", "{\"roles\":[\"app\"],\"password\":\"pw\"}");
    request(200, "PUT", "/v1/users/alice", "{\"roles\":[\"app\"]}");
    request(200, "GET", "/v1/users/alice", "");
    request(200, "GET", "/v1/users?limit=1", "");
    request(404, "GET", "/v1/users/none", "");
    request(422, "PUT", "/v1/users/lockstep", "{\"roles\":[]}");
    request(422, "PUT", "/v1/users/alice", "{\"roles\":[" + many("\"r\"") + "]}");
    request(422, "PUT", "/v1/roles/app", "{\"permissions\":[" + many("{}") + "]}");
    String token =
        request(201, "POST", "/v1/users/alice:issue", "{\"ttl\":\"1h\"}").json().get("id").asText();
    request(404, "POST", "/v1/users/none:issue", "");
    for (int i = 1; i < AccessToken.TOKENS_MAX; i++) {
      http.post("/v1/users/alice:issue", "", administrator);
    }
    request(422, "POST", "/v1/users/alice:issue", "");
    request(200, "DELETE", "/v1/users/alice?token=" + token, "");
    request(404, "DELETE", "/v1/users/alice?token=" + token, "");
    request(200, "DELETE", "/v1/users/alice", "");
    request(200, "DELETE", "/v1/roles/app", "");
    request(404, "DELETE", "/v1/roles/app", "");
    request(200, "GET", "/v1/auth", "");
    request(200, "GET", "/v1/auth?permissions&consistency=stale", "");
    request(200, "POST", "/v1/auth", "{\"mode\":\"observe\"}");
    for (String target : new String[] {"/v1/users", "/v1/users/boss", "/v1/roles", "/v1/roles/a"}) {
      contract.request(
          http, 504, "GET", target + "?min_revision=99999", "", "Request-Timeout: 100ms");
    }
  }
}
