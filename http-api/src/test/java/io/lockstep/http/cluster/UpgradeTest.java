package io.lockstep.http.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.http.fixture.Compaction;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.LabelledLeases;
import io.lockstep.http.fixture.RawHttpClient;
import io.lockstep.http.fixture.RawHttpClient.Response;
import io.lockstep.http.fixture.TestNetwork;
import io.lockstep.http.fixture.Waiting;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.raft.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
    nodes = ids.stream().map(id -> HttpTestNode.atFirstLevel(id, ids, NETWORK)).toList();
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
    JsonNode before = http.get("/v1/cluster").json();
    assertEquals(Level.FIRST, before.path("level").asInt());
    assertEquals(Level.NEWEST, before.path("level_possible").asInt());
    assertTrue(before.path("level_blocked_by").isEmpty(), before::toString);
    assertEquals(Level.FIRST, http.post(UPGRADE, "{\"level\":1}").json().path("level").asInt());

    NETWORK.disconnect(disconnected);
    JsonNode blocked = http.get("/v1/cluster").json();
    assertEquals(Level.FIRST, blocked.path("level_possible").asInt());
    assertEquals(disconnected.text(), blocked.at("/level_blocked_by/0/id").asText());
    assertEquals("it is not connected", blocked.at("/level_blocked_by/0/reason").asText());
    JsonNode last = blocked.at("/members/2");
    assertFalse(last.path("connected").asBoolean());
    assertTrue(last.has("report_age_ms") && last.has("applied_index"), "the last report is shown");
    for (String body : List.of("", "{\"level\":2}")) {
      Response refused = awaitLeaderAndUpgrade(http, body);
      assertEquals(409, refused.status(), refused::text);
      assertEquals("member-too-old", refused.json().path("code").asText());
      assertEquals("[\"" + disconnected + "\"]", refused.json().path("members").toString());
      assertTrue(refused.json().path("detail").asText().contains("n3 (it is not connected)"));
    }

    NETWORK.reconnect(disconnected);
    awaitReports();
    assertEquals(200, awaitLeaderAndUpgrade(http, "{\"level\":2}").status());
    assertOnlyPlainGuardsWork(http);
    Response raised = awaitLeaderAndUpgrade(http, "");
    assertEquals("{\"level\":10}", raised.json().toString());
    Waiting.until(
        "all members are at the level",
        () -> nodes.stream().allMatch(node -> node.coordinator.view().level() == Level.NEWEST));
    Response again = http.post(UPGRADE, "{\"level\":10}");
    assertEquals("{\"level\":10}", again.json().toString(), "the cluster has this level already");
    Response unknown = http.post(UPGRADE, "{\"level\":11}");
    assertEquals(409, unknown.status(), unknown::text);
    assertEquals("[\"n1\",\"n2\",\"n3\"]", unknown.json().path("members").toString());
  }

  @Test
  void upgradeThatWouldExceedTheQuotaNamesOneThatIsEnough() throws IOException {
    try (HttpTestNode node = LabelledLeases.startNode()) {
      RawHttpClient http = node.client();

      Response refused = http.post(UPGRADE, "");

      assertEquals("quota-exceeded", refused.json().path("code").asText(), refused::text);
      assertEquals(Level.SIXTH, node.coordinator.view().level());
      Matcher command =
          Pattern.compile("'lockstep limits set quota_bytes=(\\d+)MiB'").matcher(refused.text());
      assertTrue(command.find(), refused::text);
      Compaction.setQuota(node, Long.parseLong(command.group(1)) << 20);
      assertEquals(Level.NEWEST, http.post(UPGRADE, "").json().path("level").asInt());
      assertEquals(200, http.post("/v1/locks/a:acquire", "{}").status());
    }
  }

  private static void assertOnlyPlainGuardsWork(RawHttpClient http) throws IOException {
    assertEquals(412, http.put("/v1/kv/a", "x", "If-Lock: a;token=1").status());
    for (Response refused :
        List.of(
            http.put("/v1/kv/a", "x", "If-Leader: a;token=1"),
            http.put("/v1/kv/a", "x", "If-Lock: a;token=1;lease=" + new LeaseId(1, 1)),
            http.post("/v1/txn", "{\"if\":[{\"once\":\"a\",\"token\":1}],\"then\":[]}"))) {
      assertEquals("level-too-low", refused.json().path("code").asText(), refused::text);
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
                .allMatch(node -> node.coordinator.reports().blocking(Level.NEWEST).isEmpty()));
  }

  /** Waits for a leader first, because the disconnected member may have led the cluster. */
  private static Response awaitLeaderAndUpgrade(RawHttpClient http, String body)
      throws IOException {
    Waiting.until("reads are served", () -> http.get("/v1/kv/none").status() == 404);
    return http.post(UPGRADE, body, "Request-Timeout: 20s");
  }
}
