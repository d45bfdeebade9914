package io.lockstep.http.openapi;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.kv.quota.QuotaTable;
import io.lockstep.raft.bytes.Bytes;
import java.io.IOException;
import java.util.List;

/** Makes the operations on quotas return each of their statuses. */
final class QuotaScript {
  private static final String PREFIXES = "/v1/quotas/prefixes/";
  private static final String USERS = "/v1/quotas/users/";
  private static final String KEYS = "{\"keys\":1}";
  private static final String LOCKS = "{\"locks\":1}";

  private final Contract contract;
  private final HttpTestNode node;

  QuotaScript(Contract contract, HttpTestNode node) {
    this.contract = contract;
    this.node = node;
  }

  private void request(int status, String method, String target, String body) throws IOException {
    contract.request(node.client(), status, method, target, body);
  }

  void run() throws IOException {
    new TestUsers(node).user("ann");
    request(404, "PUT", USERS + "nobody", LOCKS);
    request(422, "PUT", USERS + "anonymous", LOCKS);
    request(422, "DELETE", USERS + "a%20b", "");
    request(422, "PUT", PREFIXES + "p".repeat(1_025), KEYS);
    request(422, "DELETE", PREFIXES + "p".repeat(1_025), "");
    request(400, "PUT", PREFIXES + "a", "{}");
    request(400, "PUT", PREFIXES + "a", "{\"bytes\":1099511627777}");
    request(400, "PUT", USERS + "ann", "{\"requests_per_second\":0}");
    request(200, "PUT", USERS + "ann", LOCKS);
    request(200, "PUT", PREFIXES + "%FF", KEYS);
    for (String target : List.of("/v1/usage", "/v1/quotas")) {
      request(200, "GET", target, "");
      contract.request(
          node.client(), 504, "GET", target + "?min_revision=99999", "", "Request-Timeout: 100ms");
    }
    request(200, "DELETE", USERS + "ann", "");
    request(404, "DELETE", USERS + "ann", "");
    request(200, "DELETE", PREFIXES + "%FF", "");
    request(404, "DELETE", PREFIXES + "%FF", "");
    try (RawHttpClient.Connection connection = node.client().connect()) {
      for (int i = 0; i < QuotaTable.QUOTAS_MAX; i++) {
        connection.send("PUT", PREFIXES + i, Bytes.utf8(KEYS).toArray());
        connection.answer(false);
      }
    }
    request(422, "PUT", PREFIXES + "more", KEYS);
    request(422, "PUT", USERS + "ann", LOCKS);
  }
}
