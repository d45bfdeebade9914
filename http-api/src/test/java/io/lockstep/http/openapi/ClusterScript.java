package io.lockstep.http.openapi;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.Trio;
import io.lockstep.raft.NodeId;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/** Makes three nodes return the responses that only a cluster can return. */
final class ClusterScript {
  private static final String MEMBERS = "/v1/cluster/members";
  private static final String CONFIGURE = "/v1/cluster:configure";
  private static final String TRANSFER = "/v1/cluster:transfer-leadership";
  private static final String SHORT_TIMEOUT = "Request-Timeout: 150ms";
  private static final String LONG_TIMEOUT = "Request-Timeout: 20s";
  private static final NodeId FOURTH = new NodeId("n4");

  private final Contract contract;
  private final Trio trio;
  private final RawHttpClient http;

  ClusterScript(Contract contract, Trio trio) {
    this.contract = contract;
    this.trio = trio;
    this.http = trio.leader.client();
  }

  void run() throws Exception {
    request(404, "DELETE", MEMBERS + "/n9", "");
    request(404, "POST", MEMBERS + "/n9:promote", "");
    request(404, "POST", TRANSFER, "{\"to\":\"n9\"}");
    request(422, "POST", MEMBERS, member("n9", ",\"role\":\"observer\",\"replaces\":\"n1\""));
    request(404, "POST", MEMBERS, member("n9", ",\"replaces\":\"n7\""));
    request(409, "POST", MEMBERS, member("n1", ""));
    List<NodeId> founders = trio.nodes.stream().map(node -> node.id).toList();
    try (HttpTestNode fourth =
        new HttpTestNode(FOURTH, founders, trio.network, HttpOptions.listen("127.0.0.1", 0))
            .start()) {
      request(201, "POST", MEMBERS, member("n4", ",\"role\":\"observer\""));
      request(200, "GET", "/v1/cluster", "");
      Waiting.until(
          "n4 has caught up",
          () -> fourth.raft.status().commitIndex() >= trio.leader.raft.status().commitIndex());
      requestConflictingChanges();
      requestAfterOtherChanges(200, "DELETE", MEMBERS + "/n4", "");
    }
    requestAfterOtherChanges(200, "POST", CONFIGURE, "{\"lease_reads\":true}");
    requestAfterOtherChanges(200, "POST", CONFIGURE, "{\"lease_reads\":false}");
    request(200, "GET", "/v1/cluster", "");
    request(200, "POST", TRANSFER, "{\"to\":\"" + trio.follower.id + "\"}", LONG_TIMEOUT);
  }

  /**
   * Drops log entries, so that each membership change stays in progress and conflicts with others.
   */
  private void requestConflictingChanges() throws Exception {
    trio.network.dropEntries(true);
    request(504, "POST", MEMBERS + "/n4:promote", "", SHORT_TIMEOUT);
    request(409, "POST", MEMBERS + "/n4:promote", "");
    request(409, "POST", CONFIGURE, "{\"lease_reads\":true}");
    request(409, "DELETE", MEMBERS + "/n4", "");
    request(409, "POST", MEMBERS, member("n6", ""));
    finishChange();
    trio.network.dropEntries(true);
    request(504, "POST", CONFIGURE, "{\"lease_reads\":true}", SHORT_TIMEOUT);
    finishChange();
    trio.network.dropEntries(true);
    request(504, "POST", MEMBERS, member("n5", ""), SHORT_TIMEOUT);
    finishChange();
    requestAfterOtherChanges(200, "DELETE", MEMBERS + "/n5", "");
    trio.network.dropEntries(true);
    request(504, "DELETE", MEMBERS + "/n4", "", SHORT_TIMEOUT);
    finishChange();
    requestAfterOtherChanges(201, "POST", MEMBERS, member("n4", ",\"role\":\"observer\""));
    requestAfterOtherChanges(200, "POST", MEMBERS + "/n4:promote", "");
    request(409, "POST", MEMBERS + "/n4:promote", "");
  }

  /** Repeats a request until no other membership change conflicts with it. */
  private void requestAfterOtherChanges(int status, String method, String target, String body)
      throws IOException {
    AtomicReference<Response> last = new AtomicReference<>();
    Waiting.until(
        method + " " + target + " conflicts with no other change",
        () -> {
          last.set(http.call(method, target, body, LONG_TIMEOUT));
          return last.get().status() != 409;
        });
    contract.expect(status, method, target, last.get());
  }

  private void finishChange() {
    trio.network.dropEntries(false);
    Waiting.until(
        "the membership change has ended",
        () -> {
          var status = trio.leader.raft.status();
          return !status.membership().joint() && status.commitIndex() == status.lastLog().index();
        });
  }

  private Response request(int status, String method, String target, String body, String... headers)
      throws IOException {
    return contract.request(http, status, method, target, body, headers);
  }

  private static String member(String id, String otherFields) {
    String storage = id.charAt(1) + "123456789abcdef0123456789abcdef";
    return "{\"id\":\""
        + id
        + "\",\"peer\":\"127.0.0.1:9000\",\"storage_id\":\""
        + storage
        + "\""
        + otherFields
        + "}";
  }
}
