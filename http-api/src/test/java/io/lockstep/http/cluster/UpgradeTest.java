package io.lockstep.http.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestNetwork;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.kv.command.Level;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RecoveryStatus;
import io.lockstep.service.LevelSupport;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Tests the levels that {@code GET /v1/cluster} reports for the cluster and its members, and how
 * the level is raised.
 */
class UpgradeTest {
  private static final String UPGRADE = "/v1/cluster:upgrade";
  private static final TestNetwork NETWORK = new TestNetwork();
  private static List<HttpTestNode> nodes = List.of();

  @BeforeAll
  static void start() {
    List<NodeId> ids = List.of(new NodeId("n1"), new NodeId("n2"), new NodeId("n3"));
    nodes =
        ids.stream()
            .map(id -> HttpTestNode.withOldData(id, ids, NETWORK, () -> LevelSupport.FRESH))
            .toList();
    nodes.forEach(HttpTestNode::start);
  }

  @AfterAll
  static void stop() {
    nodes.forEach(HttpTestNode::close);
  }

  @Test
  void levelIsRaisedWhenAllMembersSupportIt() throws IOException {
    RawHttpClient http = nodes.getFirst().client();
    NodeId disconnected = nodes.getLast().id;
    awaitReports();
    Waiting.until("the data is migrated", () -> http.get("/v1/kv/none").status() == 404);
    JsonNode before = http.get("/v1/cluster").json();
    assertEquals(Level.OLDEST_SERVED, before.path("level").asInt());
    assertEquals(Level.NEWEST, before.path("level_possible").asInt());
    assertTrue(before.path("level_blocked_by").isEmpty(), before::toString);
    assertEquals(Duration.ofDays(1).toMillis(), before.path("level_raise_in_ms").asLong());
    assertEquals(
        Level.OLDEST_SERVED, http.post(UPGRADE, "{\"level\":1}").json().path("level").asInt());

    NETWORK.disconnect(disconnected);
    JsonNode blocked = http.get("/v1/cluster").json();
    assertEquals(Level.OLDEST_SERVED, blocked.path("level_possible").asInt());
    assertEquals(disconnected.text(), blocked.at("/level_blocked_by/0/id").asText());
    assertEquals("it is not connected", blocked.at("/level_blocked_by/0/reason").asText());
    assertFalse(blocked.has("level_raise_in_ms"), blocked::toString);
    JsonNode last = blocked.at("/members/2");
    assertFalse(last.path("connected").asBoolean());
    assertTrue(last.has("report_age_ms") && last.has("applied_index"), "the last report is shown");
    for (String body : List.of("", "{\"level\":11}")) {
      Response refused = awaitLeaderAndUpgrade(http, body);
      assertEquals(409, refused.status(), refused::text);
      assertEquals("member-too-old", refused.json().path("code").asText());
      assertEquals("[\"" + disconnected + "\"]", refused.json().path("members").toString());
      assertTrue(refused.json().path("detail").asText().contains("n3 (it is not connected)"));
    }

    NETWORK.reconnect(disconnected);
    awaitReports();
    Response raised = awaitLeaderAndUpgrade(http, "");
    assertEquals("{\"level\":11}", raised.json().toString());
    Waiting.until(
        "all members are at the level",
        () -> nodes.stream().allMatch(node -> node.coordinator.view().level() == Level.NEWEST));
    Response again = http.post(UPGRADE, "{\"level\":11}");
    assertEquals("{\"level\":11}", again.json().toString(), "the cluster has this level already");
    Response unknown = http.post(UPGRADE, "{\"level\":12}");
    assertEquals(409, unknown.status(), unknown::text);
    assertEquals("[\"n1\",\"n2\",\"n3\"]", unknown.json().path("members").toString());
  }

  @Test
  void olderDataIsServedOnlyAfterItsMigrationAndTheStatusNamesTheObstacle() throws IOException {
    NodeId self = new NodeId("n1");
    AtomicReference<LevelSupport> support =
        new AtomicReference<>(new LevelSupport(0, /* holdsLevel= */ true));
    try (HttpTestNode node =
        HttpTestNode.withOldData(self, List.of(self), new TestNetwork(), support::get).start()) {
      RawHttpClient http = node.client();
      Waiting.until(
          "the node has recovered", () -> node.coordinator.recovery() == RecoveryStatus.MIGRATING);
      String brief = "Request-Timeout: 100ms";
      for (Response refused :
          List.of(
              http.put("/v1/kv/a", "x", brief),
              http.get("/v1/kv/a?consistency=stale", brief),
              http.post(UPGRADE, "", brief))) {
        assertEquals(503, refused.status(), refused::text);
        assertEquals(RecoveryStatus.MIGRATING.reason(), refused.json().path("detail").asText());
      }
      assertEquals(503, http.get("/readyz").status());
      JsonNode status = http.get("/v1/cluster").json();
      assertTrue(status.path("migrating").asBoolean(), status::toString);
      assertEquals("[\"n1\"]", status.path("level_held_by").toString());
      assertTrue(status.at("/warnings/0").asText().contains("n1 prevents that"), status::toString);

      support.set(LevelSupport.FRESH);

      Waiting.until("the node serves", () -> http.put("/v1/kv/a", "x").status() == 201);
      assertEquals(Level.OLDEST_SERVED, node.coordinator.view().level());
    }
  }

  @Test
  void firstRequestToANewClusterWithAnAbsentFounderWaitsForTheLevel() throws IOException {
    List<NodeId> ids = nodes.stream().map(node -> node.id).toList();
    TestNetwork network = new TestNetwork();
    HttpOptions options = HttpOptions.listen("127.0.0.1", 0);
    try (HttpTestNode first = new HttpTestNode(ids.get(0), ids, network, options).start();
        HttpTestNode _ = new HttpTestNode(ids.get(1), ids, network, options).start()) {
      Waiting.until("a leader is known", () -> first.raft.status().leader() != null);

      Response put = first.client().put("/v1/kv/a", "x", "Request-Timeout: 30s");

      assertEquals(201, put.status(), put::text);
    }
  }

  /**
   * Waits until every node has received a report from every other node over their current
   * connection.
   */
  private static void awaitReports() {
    Waiting.until(
        "all members have reported",
        () ->
            nodes.stream()
                .allMatch(node -> node.coordinator.levels().blocking(Level.NEWEST).isEmpty()));
  }

  /** Waits for a leader first, because the disconnected member may have led the cluster. */
  private static Response awaitLeaderAndUpgrade(RawHttpClient http, String body)
      throws IOException {
    Waiting.until("reads are served", () -> http.get("/v1/kv/none").status() == 404);
    return http.post(UPGRADE, body, "Request-Timeout: 20s");
  }
}
