package io.lockstep.system.server.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockstep.system.harness.BulkWrites;
import io.lockstep.system.harness.Figures;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Owners, tokens, moves and reservations of shards survive the loss of the leader, and of all
 * nodes.
 */
class ShardFailoverIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int SNAPSHOT_ENTRIES = 100;
  private static final String GROUP = "/v1/shards/orders";

  @Test
  void assignmentsSurviveFailoverAndARestartFromASnapshot(@TempDir Path directory)
      throws Exception {
    try (LocalCluster cluster = LocalCluster.of(3, directory)) {
      cluster.nodes.forEach(
          node -> node.argument("--snapshot-entries", Integer.toString(SNAPSHOT_ENTRIES)));
      cluster.startAll();
      TestNodeProcess leader = cluster.leader();
      String away = join(leader, "'worker':'a','max':1,'grace':'1h'");
      String owner = join(leader, "'worker':'b'");
      join(leader, "'worker':'c'");
      send(leader, "DELETE", "/v1/leases/" + away, "");
      JsonNode before = assignments(leader);
      assertEquals(
          List.of("reserved", "owned", "moving"), before.get("shards").findValuesAsText("state"));
      long index = Figures.of(leader, "lockstep_raft_last_index");

      leader.kill9();
      List<TestNodeProcess> survivors = cluster.except(leader);
      assertEquals(before, assignments(survivors.getFirst()));

      BulkWrites.write(survivors, 3 * SNAPSHOT_ENTRIES, 16, 8);
      for (TestNodeProcess node : survivors) {
        Awaitility.await("a snapshot has the group")
            .atMost(PATIENCE)
            .until(() -> Figures.of(node, "lockstep_snapshot_index") > index);
      }
      for (TestNodeProcess node : survivors) {
        node.kill9();
      }
      cluster.startAll();
      for (TestNodeProcess node : cluster.nodes) {
        assertEquals(before, assignments(node));
        assertEquals(3, Figures.of(node, "lockstep_shard_workers"));
        assertEquals(1, Figures.of(node, "lockstep_shards_moving"));
      }

      long token = before.at("/shards/2/token").asLong();
      send(
          leader,
          "POST",
          GROUP + ":release",
          "{'lease':'%s','shards':[{'shard':2,'token':%d}]}".formatted(owner, token));
      JsonNode moved = assignments(leader).at("/shards/2");
      assertEquals("c", moved.get("worker").asText());
      assertTrue(moved.get("token").asLong() > token);
      cluster.awaitEqualHashes();
    }
  }

  private static String join(TestNodeProcess node, String fields) {
    return send(node, "POST", GROUP + ":join", "{'count':3,'ttl':'1h'," + fields + "}")
        .text("lease");
  }

  /** The group without the fields that change with time. */
  private static JsonNode assignments(TestNodeProcess node) {
    JsonNode group = send(node, "GET", GROUP, "").json();
    for (String field : List.of("revision", "held_ms", "expires_in_ms")) {
      group.findParents(field).forEach(parent -> ((ObjectNode) parent).remove(field));
    }
    return group;
  }

  /** Repeats a request while the cluster has no leader. */
  private static Http.Answer send(TestNodeProcess node, String method, String path, String body) {
    String key = UUID.randomUUID().toString();
    Http.Answer answer =
        Awaitility.await(method + " " + path)
            .atMost(PATIENCE)
            .pollDelay(Duration.ZERO)
            .until(
                () ->
                    Http.send(
                        method,
                        node.uri(path),
                        body.replace('\'', '"'),
                        PATIENCE,
                        "Idempotency-Key",
                        key),
                each -> each.status() != 503 && each.status() != 504);
    assertEquals(200, answer.status(), answer::body);
    return answer;
  }
}
