package io.lockstep.etcd.withhttp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Connection;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.frontend.server.HttpOptions.Sizes;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.service.Coordinator;
import io.lockstep.service.CoordinatorOptions;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import io.lockstep.testing.RecordCopy;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Without a quota, a greedy user fills each table of a node. With one, a modest user is served. */
@InGroup(Group.SERVER)
class NodeTablesTest {
  /** No table of the test's node holds this many requests. */
  private static final int REQUESTS = 64;

  private static final String PADDING = " ".repeat(100_000);

  enum Table {
    WRITES(503, "PUT", "/v1/kv/USER", "1"),
    BYTES_OF_WRITES(503, "PUT", "/v1/kv/USER", "x".repeat(100_000)),
    READS(503, "GET", "/v1/kv/known", ""),
    REVISION_WAITS(503, "GET", "/v1/kv/known?min_revision=NEXT", ""),
    LOCK_WAITS(503, "POST", "/v1/locks/USER:acquire", "{'wait':'60s'}"),
    TICKET_WAITS(503, "GET", "TICKET&wait=60s", ""),
    LATCH_WAITS(503, "POST", "/v1/latches/USER:arrive", "{'parties':2,'id':'a','wait':'60s'}"),
    REQUEST_MEMORY(503, "POST", "/v1/leases", "{'ttl':'1m'" + PADDING + "}"),
    WATCH_MEMORY(503, "POST", "/v1/watch", "{'watches':[{'id':'a','key':'a'}]" + PADDING + "}"),
    ETCD_WATCH_MEMORY(429, "POST", "/v3/watch", "{'create_request':{'key':'YQ=='}" + PADDING + "}"),
    ETCD_RESPONSE_MEMORY(429, "POST", "/v3/kv/range", "{'key':'AA==','range_end':'AA=='}");

    final int statusIfFull;
    final String method;
    final String target;
    final String body;

    Table(int statusIfFull, String method, String target, String body) {
      this.statusIfFull = statusIfFull;
      this.method = method;
      this.target = target;
      this.body = body.replace('\'', '"');
    }
  }

  private record User(String name, String authorization, String ticket) {}

  private final List<Connection> connections = new ArrayList<>();
  private Runnable resume = () -> {};
  private String timeout = "60s";
  private HttpTestNode node;
  private RawHttpClient http;
  private User greedy;
  private User modest;

  @ParameterizedTest
  @EnumSource
  void userWithoutAQuotaFillsTheTable(Table table) throws IOException {
    start(table);
    blockRequests(table);
    if (table == Table.ETCD_RESPONSE_MEMORY) {
      timeout = "1s"; // These requests wait for memory until their timeout.
    }

    int status = 0;
    for (int i = 0; i < REQUESTS && status != table.statusIfFull; i++) {
      Connection request = send(table, greedy);
      status = request.hasInput() ? request.head().status() : 0;
    }

    assertEquals(table.statusIfFull, status);
    int ofModest = send(table, modest).head().status();
    // On a slow machine, a short timeout can end the request in an earlier step.
    assertTrue(
        table == Table.ETCD_RESPONSE_MEMORY ? ofModest >= 429 : ofModest == table.statusIfFull,
        "status " + ofModest);
  }

  @ParameterizedTest
  @EnumSource
  void userWithAQuotaLeavesRoomForAnother(Table table) throws IOException {
    start(table);
    for (User user : List.of(greedy, modest)) {
      assertSuccess(
          http.put("/v1/quotas/users/" + user.name(), "{\"open_requests\":2,\"watches\":2}"));
    }
    blockRequests(table);

    for (int i = 0; i < REQUESTS; i++) {
      send(table, greedy);
    }
    Waiting.until("the quota refuses requests", () -> !node.http.quotas().refusals().isEmpty());
    Connection request = send(table, modest);
    unblockModestUser();

    assertSuccess(request.head());
  }

  private void start(Table table) throws IOException {
    long writeBytes = table == Table.BYTES_OF_WRITES ? 450_000 : 64 << 20;
    long memory = table.body.contains(PADDING) ? 2 << 20 : 64 << 20;
    Sizes sizes =
        RecordCopy.of(Sizes.DEFAULT)
            .with(Sizes::bodyBytesMax, 1 << 20)
            .with(Sizes::bodiesBytesMax, memory)
            .with(Sizes::connectionsMax, 1_000)
            .with(Sizes::connectionsPerAddressMax, 1_000)
            .build();
    node =
        HttpTestNode.lone(
            new HttpOptions("127.0.0.1", 0, 1, sizes, HttpOptions.Times.DEFAULT, List.of()),
            RecordCopy.of(CoordinatorOptions.DEFAULT)
                .with(CoordinatorOptions::outstandingMax, REQUESTS)
                .with(CoordinatorOptions::outstandingBytesMax, writeBytes)
                .with(CoordinatorOptions::readsMax, 8)
                .with(CoordinatorOptions::waitsMax, 8)
                .with(CoordinatorOptions::stallMillisMax, 60_000)
                .build());
    http = node.client();
    TestUsers users = new TestUsers(node);
    greedy = user(users, "greedy", table);
    modest = user(users, "modest", table);
    assertSuccess(http.put("/v1/kv/known", "1"));
  }

  /** Creates a user, and a busy lock with its name. */
  private User user(TestUsers users, String name, Table table) throws IOException {
    String acquire = "/v1/locks/" + name + ":acquire";
    assertSuccess(http.post(acquire, "{\"ttl\":\"1h\"}"));
    String ticket =
        table == Table.TICKET_WAITS ? http.post(acquire, "{\"keep\":true}").header("Location") : "";
    return new User(name, users.user(name), ticket);
  }

  /** Makes the requests stay in their table. */
  private void blockRequests(Table table) throws IOException {
    switch (table) {
      case WRITES, BYTES_OF_WRITES, REQUEST_MEMORY -> resume = node.pauseApplying();
      case READS -> {
        resume = node.pauseApplying();
        long applied = node.coordinator.view().appliedIndex();
        connect().send("PUT", "/v1/kv/unapplied", new byte[0]);
        Waiting.until("a write is committed", () -> node.raft.status().commitIndex() > applied);
      }
      case ETCD_RESPONSE_MEMORY -> {
        for (int i = 0; i < 60; i++) {
          assertSuccess(http.put("/v1/kv/large/" + i, "x".repeat(500_000)));
        }
      }
      default -> {}
    }
  }

  private void unblockModestUser() throws IOException {
    resume.run();
    assertSuccess(http.force("/v1/locks/modest?force=true&reason=test"));
    http.post("/v1/latches/modest:arrive", "{\"parties\":2,\"id\":\"b\"}");
  }

  /** Returns when the request is in the table, or when its response has begun. */
  private Connection send(Table table, User user) throws IOException {
    String target =
        table
            .target
            .replace("USER", user.name())
            .replace("TICKET", user.ticket())
            .replace("NEXT", Long.toString(node.coordinator.view().revision() + 1));
    int before = unanswered(table);
    Connection connection = connect();
    connection.send(
        table.method,
        target,
        table.body.getBytes(UTF_8),
        user.authorization(),
        "Request-Timeout: " + timeout);
    Waiting.until(
        "the node has the request", () -> connection.hasInput() || unanswered(table) > before);
    return connection;
  }

  private int unanswered(Table table) {
    Coordinator.OpenRequests open = node.coordinator.openRequests();
    return switch (table) {
      case WRITES, BYTES_OF_WRITES, REQUEST_MEMORY -> open.outstanding();
      case READS, REVISION_WAITS, LATCH_WAITS -> open.reads();
      case LOCK_WAITS, TICKET_WAITS -> open.lockWaits();
      case WATCH_MEMORY, ETCD_WATCH_MEMORY, ETCD_RESPONSE_MEMORY -> 0;
    };
  }

  private Connection connect() throws IOException {
    connections.add(http.connect());
    return connections.getLast();
  }

  private static void assertSuccess(Response response) {
    assertEquals(2, response.status() / 100, () -> response.status() + " " + response.text());
  }

  @AfterEach
  void stop() throws IOException {
    resume.run();
    for (Connection connection : connections) {
      connection.close();
    }
    node.close();
  }
}
