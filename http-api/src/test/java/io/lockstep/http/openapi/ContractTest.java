package io.lockstep.http.openapi;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.Compaction;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestCertificates;
import io.lockstep.frontend.fixture.TestNetwork;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.frontend.server.HttpOptions.Sizes;
import io.lockstep.frontend.server.HttpOptions.Times;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.Trio;
import io.lockstep.http.openapi.Description.Operation;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RecoveryStatus;
import io.lockstep.raft.spi.LogStore;
import io.lockstep.raft.tls.TlsSource;
import io.lockstep.testing.RecordCopy;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Makes each operation return each of its documented statuses, on real nodes. Checks the status,
 * headers, content type and body of each response against the OpenAPI document.
 */
class ContractTest {
  private static final String TOO_LONG = "y".repeat(41 << 10);

  /** Expects no particular status. */
  private static final int ANY_STATUS = 0;

  private static final HttpOptions DEFAULT = HttpOptions.listen("127.0.0.1", 0);

  /** These operations confirm the state first, although their method is not GET. */
  private static final Set<String> READ_FIRST =
      Set.of(
          "signShard",
          "revertNodes",
          "compareNodes",
          "createNode",
          "setNode",
          "deleteNode",
          "deleteSubtree",
          "restoreNodes");

  private final Contract contract = new Contract();

  @Test
  void eachDocumentedStatusOccursAndEachResponseIsAsDocumented() throws Exception {
    try (HttpTestNode node = HttpTestNode.lone(DEFAULT)) {
      refusedInAnyState(node.client());
      new StateScript(contract, node).run();
    }
    withoutACertificate();
    withUsers();
    slowBodies();
    tooManyConnections();
    stopping();
    codes();
    wrongRequests();
    withoutALeader();
    withoutSpace();
    withoutProgress();
    try (Trio trio = new Trio()) {
      redirected(trio.follower.client());
      new ClusterScript(contract, trio).run();
    }
    notCommitted();
    assertEquals(Map.of(), contract.unseen(), "documented statuses that did not occur");
    assertEquals(List.of(), contract.faults(), () -> String.join("\n", contract.faults()));
    List<String> undriven = UndrivenCodes.faults(contract);
    assertEquals(List.of(), undriven, () -> String.join("\n", undriven));
  }

  @Test
  void undocumentedResponseIsReported() throws Exception {
    try (HttpTestNode node = HttpTestNode.lone(DEFAULT)) {
      Response response = node.client().get("/livez");
      contract.expect(200, "GET", "/livez", response);
      assertEquals(List.of(), contract.faults());
      contract.expect(201, "GET", "/livez", response);
      assertEquals(1, contract.faults().size(), "an unexpected status is reported");
      contract.check("GET", "/v1/cluster", response);
      assertFalse(contract.faults().size() < 3, "an undocumented body is reported");
      contract.check("GET", "/nothing", response);
      contract.check("DELETE", "/livez", response);
      assertFalse(contract.faults().size() < 5, "undocumented operations are reported");
    }
  }

  private List<Operation> operationsWithStatus(int status) {
    return contract.description.operations().stream()
        .filter(operation -> !contract.description.response(operation, status).isMissingNode())
        .toList();
  }

  private static boolean hasTag(Operation operation, String tag) {
    return operation.node().path("tags").path(0).asText().equals(tag);
  }

  private boolean hasParameter(Operation operation, String name) {
    return contract.description.parameters(operation).stream()
        .map(parameter -> parameter.path("name").asText())
        .anyMatch(name::equals);
  }

  /** Sends requests that are refused in any state. */
  private void refusedInAnyState(RawHttpClient http) throws IOException {
    for (Operation operation : contract.description.operations()) {
      String target = contract.description.example(operation);
      String body = contract.description.exampleBody(operation);
      String unknownParameter = target + (target.contains("?") ? "&" : "?") + "unknown=1";
      refused(http, operation, 400, unknownParameter, body);
      if (!operation.node().has("requestBody")) {
        refused(http, operation, 400, target, "unexpected");
      }
      if (hasCode(operation, 403, "cross-origin")) {
        refused(http, operation, 403, target, body, "Origin: http://elsewhere.example");
      }
      refused(http, operation, 406, target, body, "Accept: image/png");
      refused(http, operation, 414, target + "?x=" + TOO_LONG, body);
      refused(http, operation, 415, target, body, "Content-Encoding: gzip");
      refused(http, operation, 431, target, body, "X-Long: " + TOO_LONG);
      if (hasParameter(operation, "Request-Timeout") && !operation.id().startsWith("watch")) {
        // The example names a voter that does not exist, which the node would refuse first.
        String bodyWithoutVoter = operation.id().equals("transferLeadership") ? "" : body;
        refused(http, operation, 422, target, bodyWithoutVoter, "Request-Timeout: 2m");
      }
      if (!contract.description.response(operation, 413).isMissingNode()) {
        String head = operation.method() + " " + target + " HTTP/1.1\r\nHost: localhost\r\n";
        Response response = http.raw(head + "Content-Length: 99999999\r\n\r\n");
        contract.expect(413, operation.method(), target, response);
      }
    }
  }

  /** Over TLS, all operations except the two health checks need a certificate. */
  private void withoutACertificate() throws IOException {
    HttpOptions options = DEFAULT.withTls(TlsSource.of(TestCertificates.PROD.node()));
    try (HttpTestNode node = HttpTestNode.lone(options)) {
      RawHttpClient secure = node.clientWithoutCertificate();
      RawHttpClient plain = new RawHttpClient(node.port());
      for (Operation operation : contract.description.operations()) {
        String target = contract.description.example(operation);
        String body = contract.description.exampleBody(operation);
        int status = Set.of("/livez", "/readyz").contains(operation.path()) ? 200 : 401;
        contract.request(secure, status, operation.method(), target, body);
        contract.request(plain, 400, operation.method(), target, body);
      }
    }
  }

  private void withUsers() throws IOException {
    try (HttpTestNode node = HttpTestNode.lone(DEFAULT)) {
      new UserScript(contract, node).run();
      new QuotaScript(contract, node).run();
    }
    try (HttpTestNode node = HttpTestNode.lone(DEFAULT)) {
      new PermissionMatrix(contract, node).run();
    }
  }

  private boolean hasCode(Operation operation, int status, String code) {
    return Description.codes(contract.description.response(operation, status)).contains(code);
  }

  private void refused(
      RawHttpClient http,
      Operation operation,
      int status,
      String target,
      String body,
      String... headers)
      throws IOException {
    if (!contract.description.response(operation, status).isMissingNode()) {
      contract.request(http, status, operation.method(), target, body, headers);
    }
  }

  /**
   * Sends the example requests at the same time, each on its own connection, and then checks the
   * responses.
   */
  private void requestAll(
      RawHttpClient http, int status, List<Operation> operations, String... headers)
      throws IOException {
    List<RawHttpClient.Connection> connections = new ArrayList<>();
    try {
      for (Operation operation : operations) {
        RawHttpClient.Connection connection = http.connect();
        connections.add(connection);
        // Remove the wait that an example requests, because it would extend the deadline.
        String body =
            contract.description.exampleBody(operation).replaceAll(",\"wait\":\"\\d+s\"", "");
        connection.send(
            operation.method(),
            contract.description.example(operation),
            body.getBytes(UTF_8),
            hasParameter(operation, "Idempotency-Key")
                ? append(headers, "Idempotency-Key: " + operation.id())
                : headers);
      }
      for (int i = 0; i < operations.size(); i++) {
        Operation operation = operations.get(i);
        Response response = connections.get(i).answerOrStreamHead(false);
        String target = contract.description.example(operation);
        if (status == ANY_STATUS) {
          contract.check(operation.method(), target, response);
        } else {
          contract.expect(status, operation.method(), target, response);
        }
      }
    } finally {
      for (RawHttpClient.Connection connection : connections) {
        connection.close();
      }
    }
  }

  private static String[] append(String[] headers, String added) {
    String[] extended = Arrays.copyOf(headers, headers.length + 1);
    extended[headers.length] = added;
    return extended;
  }

  private void slowBodies() throws IOException {
    Times shortTimes =
        RecordCopy.of(Times.DEFAULT)
            .with(Times::bodyMillisMax, 200)
            .with(Times::progressMillis, 5_000)
            .build();
    HttpOptions options = new HttpOptions("127.0.0.1", 0, 1, Sizes.DEFAULT, shortTimes, List.of());
    try (HttpTestNode node = HttpTestNode.lone(options)) {
      List<RawHttpClient.Connection> connections = new ArrayList<>();
      List<Operation> operations = operationsWithStatus(408);
      for (Operation operation : operations) {
        RawHttpClient.Connection connection = node.client().connect();
        connections.add(connection);
        connection.write(
            operation.method()
                + " "
                + contract.description.example(operation)
                + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: 5\r\n\r\n{");
      }
      for (int i = 0; i < operations.size(); i++) {
        Operation operation = operations.get(i);
        String target = contract.description.example(operation);
        contract.expect(408, operation.method(), target, connections.get(i).answer(false));
        connections.get(i).close();
      }
    }
  }

  private void tooManyConnections() throws IOException {
    Sizes defaults = Sizes.DEFAULT;
    Sizes oneConnection = RecordCopy.of(defaults).with(Sizes::connectionsPerAddressMax, 1).build();
    HttpOptions options =
        new HttpOptions("127.0.0.1", 0, 1, oneConnection, Times.DEFAULT, List.of());
    try (HttpTestNode node = HttpTestNode.lone(options);
        RawHttpClient.Connection only = node.client().connect()) {
      only.send("GET", "/livez", new byte[0]);
      contract.expect(200, "GET", "/livez", only.answer(false));
      requestAll(node.client(), 429, operationsWithStatus(429));
    }
  }

  /**
   * A stopping node accepts no new connections and closes idle ones. On a busy connection it
   * finishes the present request and refuses the next.
   */
  private void stopping() throws Exception {
    List<Operation> operations = operationsWithStatus(503);
    List<RawHttpClient.Connection> busy = new ArrayList<>();
    try (HttpTestNode node = HttpTestNode.lone(DEFAULT);
        RawHttpClient.Connection idle = node.client().connect()) {
      for (int i = 0; i < operations.size(); i++) {
        RawHttpClient.Connection connection = node.client().connect();
        busy.add(connection);
        // The second request arrives together with the first, so the node has accepted it too.
        connection.write(
            "GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n"
                + "PUT /v1/kv/a HTTP/1.1\r\nHost: localhost\r\nContent-Length: 5\r\n\r\n1");
        assertEquals(200, connection.answer(false).status());
      }
      Thread closing = new Thread(node::closeHttp);
      closing.start();
      assertTrue(idle.closedByPeer(), "the stopping node closes idle connections");
      for (int i = 0; i < operations.size(); i++) {
        Operation operation = operations.get(i);
        String target = contract.description.example(operation);
        RawHttpClient.Connection connection = busy.get(i);
        connection.write("2345");
        connection.send(
            operation.method(),
            target,
            contract.description.exampleBody(operation).getBytes(UTF_8));
        connection.answer(false);
        contract.expect(503, operation.method(), target, connection.answer(false));
      }
      closing.join();
    } finally {
      for (RawHttpClient.Connection connection : busy) {
        connection.close();
      }
    }
  }

  private void codes() throws Exception {
    try (HttpTestNode node = HttpTestNode.lone(DEFAULT)) {
      new CodeScript(contract, node).run();
    }
  }

  private void wrongRequests() throws IOException {
    try (HttpTestNode node = HttpTestNode.lone(DEFAULT)) {
      new WrongRequests(contract, node.client()).run();
    }
  }

  /**
   * Sends requests to a member that cannot reach any other. It has no leader and no signing key,
   * and does not know how old its state is.
   */
  private void withoutALeader() throws IOException {
    List<NodeId> members = List.of(new NodeId("n1"), new NodeId("n2"), new NodeId("n3"));
    try (HttpTestNode node =
        new HttpTestNode(members.getFirst(), members, new TestNetwork(), DEFAULT)) {
      node.startCutOff();
      requestAll(node.client(), ANY_STATUS, operationsWithStatus(503), "Request-Timeout: 100ms");
      for (Operation operation : operationsWithStatus(503)) {
        String target = contract.description.example(operation);
        String query = target + (target.contains("?") ? "&" : "?");
        String body = contract.description.exampleBody(operation);
        if (hasParameter(operation, "max_staleness")) {
          contract.request(
              node.client(), 503, operation.method(), query + "max_staleness=1ms", body);
        }
        if (hasParameter(operation, "signed")) {
          String ticket = "ticket=t-0000000000000001ffffff&signed";
          contract.request(node.client(), 503, operation.method(), query + ticket, "");
        } else if (takesField(operation, "signed")) {
          String signed = body.replaceFirst("}$", ",\"signed\":true}");
          contract.request(node.client(), 503, operation.method(), target, signed);
        }
      }
      node.recovery = RecoveryStatus.UNVERIFIED;
      contract.request(node.client(), 503, "GET", "/v1/cluster", "");
      contract.request(node.client(), 503, "GET", "/v1/findings", "");
    }
  }

  private boolean takesField(Operation operation, String name) {
    JsonNode schema = operation.node().at("/requestBody/content/application~1json/schema");
    return contract.description.resolve(schema).path("properties").has(name);
  }

  /**
   * Sends requests to a node that cannot store more results for retries, and to a node with a full
   * disk.
   */
  private void withoutSpace() throws IOException {
    try (HttpTestNode node = HttpTestNode.lone(DEFAULT)) {
      withFullTableOfAnswers(node);
      // A full table refuses a cancellation, but no drain.
      String cancel = "{\"workers\":[\"a\"],\"cancel\":true}";
      contract.request(
          node.client(), 429, "POST", "/v1/shards/g:drain", cancel, "Idempotency-Key: third");
    }
    try (HttpTestNode node = HttpTestNode.lone(DEFAULT)) {
      node.log.room(LogStore.Room.RESERVE);
      Waiting.until("the disk is full", () -> node.client().put("/v1/kv/a", "x").status() == 507);
      for (Operation operation : operationsWithStatus(507)) {
        requestExample(node.client(), operation, "Request-Timeout: 100ms");
      }
    }
  }

  private void withFullTableOfAnswers(HttpTestNode node) throws IOException {
    Compaction.limitStoredAnswers(node, 1);
    contract.request(node.client(), 201, "PUT", "/v1/kv/first", "x", "Idempotency-Key: first");
    // This takes the reserve for administrators.
    node.client().call("DELETE", "/v1/backup-schedules/a", "", "Idempotency-Key: reserve");
    for (Operation operation : operationsWithStatus(429)) {
      if (hasParameter(operation, "Idempotency-Key")) {
        requestExample(node.client(), operation, "Idempotency-Key: second");
      }
    }
  }

  /** Sends the example request. Its response may have any documented status. */
  private void requestExample(RawHttpClient http, Operation operation, String header)
      throws IOException {
    String target = contract.description.example(operation);
    String body = contract.description.exampleBody(operation);
    contract.check(operation.method(), target, http.call(operation.method(), target, body, header));
  }

  /** Sends requests that wait for the state, while the node applies no entries. */
  private void withoutProgress() throws IOException {
    try (HttpTestNode node = HttpTestNode.lone(DEFAULT)) {
      Waiting.until(
          "the cluster is set up", () -> node.coordinator.view().limits().quotaBytes() > 0);
      Runnable resume = node.pauseApplying();
      try {
        List<Operation> reads =
            operationsWithStatus(504).stream()
                .filter(operation ->
                    operation.method().equals("GET")
                        || hasTag(operation, "watches")
                        || READ_FIRST.contains(operation.id())
                        || hasTag(operation, "users")
                        || operation.id().equals("upgradeCluster"))
                .toList();
        contract.request(node.client(), 504, "PUT", "/v1/kv/a", "x", "Request-Timeout: 100ms");
        requestAll(node.client(), 504, reads, "Request-Timeout: 200ms");
      } finally {
        resume.run();
      }
    }
  }

  /**
   * Sends requests that a follower would forward to the leader, and asks for a redirect instead.
   */
  private void redirected(RawHttpClient follower) throws IOException {
    for (Operation operation : operationsWithStatus(307)) {
      String target = contract.description.example(operation);
      String body = contract.description.exampleBody(operation);
      String redirect = target + (target.contains("?") ? "&" : "?") + "redirect=1";
      contract.request(follower, 307, operation.method(), redirect, body);
    }
  }

  /** Sends writes that the leader accepts but cannot replicate. */
  private void notCommitted() throws IOException {
    try (Trio trio = new Trio()) {
      Waiting.until(
          "the cluster is set up", () -> trio.leader.coordinator.view().limits().quotaBytes() > 0);
      // Reserve a block of ids first, so that only the stored answer remains to be committed.
      contract.request(trio.leader.client(), 200, "POST", "/v1/ids/order:next?count=1000", "");
      contract.request(trio.leader.client(), 200, "POST", "/v1/ids/order:next", "");
      trio.network.dropEntries(true);
      List<Operation> writes = new ArrayList<>();
      for (Operation operation : operationsWithStatus(504)) {
        if (hasParameter(operation, "Idempotency-Key")
            || List.of("raiseRevision", "compactHistory", "importNodes").contains(operation.id())
            || operation.path().startsWith("/v1/quotas/")) {
          writes.add(operation);
        }
      }
      requestAll(trio.leader.client(), 504, writes, "Request-Timeout: 300ms");
      trio.network.dropEntries(false);
    }
  }
}
