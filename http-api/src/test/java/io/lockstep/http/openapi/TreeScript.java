package io.lockstep.http.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.Compaction;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.tree.TreeWriter;
import io.lockstep.kv.tree.Acl;
import java.io.IOException;
import java.util.List;

/** Reads and repairs ZooKeeper's tree for {@link ContractTest}. */
final class TreeScript {
  private final Contract contract;
  private final HttpTestNode node;

  TreeScript(Contract contract, HttpTestNode node) {
    this.contract = contract;
    this.node = node;
  }

  void run() throws IOException {
    TreeWriter client = new TreeWriter(node);
    client.create("/app", "1");
    client.create("/app/secret", "s", TreeWriter.ONLY_ANN);
    client.createEphemeral("/app/leader", Acl.OPEN.entries());
    long good = client.create("/app/old", "1");
    client.set("/app", "2");
    client.setAcl("/app/old", TreeWriter.ONLY_ANN);
    client.delete("/app/old");
    for (String route : List.of("nodes", "sizes", "holders")) {
      request(200, "GET", route + "/app", "");
      request(200, "GET", route + "/app/leader?limit=1", "");
      request(404, "GET", route + "/app/old", "");
    }
    request(403, "GET", "nodes/app/secret", "");
    request(403, "GET", "sizes/app/secret", "");
    request(200, "GET", "changes/app?subtree", "", TreeWriter.ANN_HEADER);
    request(200, "GET", "sessions", "");
    request(200, "GET", "sessions/" + client.id(), "");
    request(404, "GET", "sessions/0x0", "");
    revert(client, good);
    edit();
    request(200, "DELETE", "sessions/" + client.id(), "");
    request(404, "DELETE", "sessions/0x0", "");
    for (String route : List.of("compare", "import")) {
      request(200, "POST", route, "{\"nodes\":[{\"path\":\"/copy\",\"data\":\"1\"}]}");
      request(400, "POST", route, "{}");
      request(422, "POST", route, "{\"nodes\":[" + "{},".repeat(1_000) + "{}]}");
    }
    request(403, "POST", "import", "{\"nodes\":[{\"path\":\"/app/secret/copy\"}]}");
    request(409, "POST", "import", "{\"nodes\":[{\"path\":\"/app\"}]}");
    client.close();
    Compaction.setQuota(node, 1);
    request(507, "POST", "import", "{\"nodes\":[{\"path\":\"/more\"}]}");
    request(507, "POST", "nodes/more", "{}");
    request(507, "PUT", "nodes/app", "{\"data\":\"more\"}");
    request(507, "POST", "restore/", "{\"nodes\":[{\"path\":\"/more\"}],\"preview_revision\":1}");
  }

  private void edit() throws IOException {
    String data = "{\"data\":\"1\"}";
    String large = "\"data\":\"" + "x".repeat((1 << 20) + 1) + "\"}";
    for (String method : List.of("POST", "PUT")) {
      request(200, method, "nodes/app/new", data);
      request(404, method, "nodes/none/new", data);
      request(413, method, "nodes/app/new", "{" + large);
      request(422, method, "nodes/app/new", "{\"acl\":[" + "{},".repeat(1_000) + "{}]}");
    }
    request(409, "POST", "nodes/app/new", data);
    request(409, "POST", "nodes/app/leader/new", data);
    request(403, "POST", "nodes/app/secret/new", data);
    request(200, "POST", "nodes/app/secret/new", data, TreeWriter.ANN_HEADER);
    request(403, "PUT", "nodes/app/secret", data);
    request(409, "PUT", "nodes/app/leader", data);
    request(409, "PUT", "nodes/app/new?if_version=9", data);
    request(200, "GET", "subtrees/app", "");
    request(403, "GET", "subtrees/app/secret", "");
    request(404, "GET", "subtrees/none", "");
    request(422, "GET", "subtrees/", "");
    for (String route : List.of("nodes/%s?if_version=0", "subtrees/%s?preview_revision=1")) {
      request(403, "DELETE", route.formatted("app/secret/new"), "");
      request(409, "DELETE", route.formatted("app/leader"), "");
      request(409, "DELETE", route.formatted("app/new"), "");
      request(422, "DELETE", route.formatted("zookeeper"), "");
    }
    request(409, "DELETE", "nodes/app", "");
    request(200, "DELETE", "nodes/app/new", "");
    request(404, "DELETE", "nodes/app/new", "");
    request(200, "DELETE", "subtrees/app/new?preview_revision=1", "");
    request(
        200, "POST", "restore/app", "{\"nodes\":[{\"path\":\"/app\"},{\"path\":\"/app/leader\"}]}");
    request(413, "POST", "restore/app", "{\"nodes\":[{\"path\":\"/app\"," + large + "]}");
    request(422, "POST", "restore/app", "{\"nodes\":[" + "{},".repeat(1_000) + "{}]}");
  }

  private void revert(TreeWriter client, long good) throws IOException {
    long seen = request(200, "GET", "revert/app?to=" + good, "").get("revision").asLong();
    request(200, "POST", "revert/app", RevertScript.body(good, seen));
    request(422, "POST", "revert/", RevertScript.body(good, seen));
    request(422, "POST", "revert/app", RevertScript.body(good, seen + 1_000));
    request(422, "GET", "revert/app?to_revision=" + (seen + 1_000), "");

    // The large node keeps the history within its share of the quota, so that it is not compacted.
    client.create("/large", "x".repeat(500 << 10));
    long full = client.set("/app", "x".repeat(20 << 10));
    long emptied = client.set("/app", "");
    long quota = node.coordinator.view().limits().quotaBytes();
    Compaction.setQuota(node, node.coordinator.view().usedBytes());
    request(507, "POST", "revert/app", RevertScript.body(full, emptied));
    Compaction.setQuota(node, quota);
    client.delete("/large");
  }

  private JsonNode request(int status, String method, String route, String body, String... headers)
      throws IOException {
    return contract
        .request(node.client(), status, method, "/v1/tree/" + route, body, headers)
        .json();
  }
}
