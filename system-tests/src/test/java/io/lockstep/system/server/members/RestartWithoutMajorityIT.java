package io.lockstep.system.server.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.node.Curl;
import io.lockstep.raft.RecoveryStatus;
import io.lockstep.system.harness.BulkWrites;
import io.lockstep.system.harness.Figures;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * All three nodes are killed after permissions were enforced, and only one of them starts again.
 */
@InGroup(Group.FAULTS)
class RestartWithoutMajorityIT {
  private static final Duration PATIENCE = Duration.ofSeconds(90);
  private static final String EARLY = "/v1/kv/early?consistency=stale&raw";
  private static final String LATE = "/v1/kv/late?consistency=stale&raw";

  @Test
  void nodeServesItsLastStateUnderItsLastPermissionsOrNothing(@TempDir Path directory)
      throws Exception {
    try (LocalCluster cluster = LocalCluster.of(3, directory)) {
      cluster.nodes.forEach(each -> each.argument("--snapshot-entries", "100"));
      cluster.startAll();
      TestNodeProcess node = cluster.nodes.getFirst();
      await(
          "the user exists",
          () ->
              Curl.administrate(node.data, "PUT", "/v1/users/alice", "{\"roles\":[\"root\"]}")
                  .matches("(?s).* 20[01]"));
      String valid =
          administrate(node, "POST", "/v1/users/alice:issue", "{\"ttl\":\"1h\"}").text("token");
      Http.Answer revoked = administrate(node, "POST", "/v1/users/alice:issue", "{}");
      Kv.at(node).write("early", "secret");
      BulkWrites.write(cluster.nodes, 110, 5, 16);
      await("a snapshot", () -> Figures.of(node, "lockstep_snapshot_index") > 0);

      Kv.at(node).write("late", "after the snapshot");
      administrate(node, "POST", "/v1/auth", "{\"mode\":\"enforce\"}");
      administrate(node, "DELETE", "/v1/users/alice?token=" + revoked.text("id"), "");
      String expired =
          administrate(node, "POST", "/v1/users/alice:issue", "{\"ttl\":\"1s\"}").text("token");
      administrate(node, "GET", "/v1/kv/late", "");
      await("the token has expired", () -> get(node, EARLY, expired).status() == 401);
      long keys = get(node, "/v1/cluster", valid).number("keys");
      for (TestNodeProcess each : cluster.nodes) {
        each.kill9();
      }

      startUntil(node, RecoveryStatus.DONE);
      assertEquals("after the snapshot", get(node, LATE, valid).body());
      assertEquals(keys, get(node, "/v1/cluster", valid).number("keys"));
      // Without a leader, a node cannot rule out a newer permission, so its refusal is not a 401.
      assertEquals(
          503,
          Http.send("GET", node.uri(EARLY), "", PATIENCE, "Request-Timeout", "200ms").status());
      assertEquals(503, get(node, EARLY, revoked.text("token")).status());
      assertEquals(503, get(node, EARLY, expired).status());

      node.kill9();
      Files.delete(node.data.resolve("commit"));
      startUntil(node, RecoveryStatus.UNVERIFIED);
      servesDataOnlyAtItsSocket(node, valid);

      cluster.nodes.getLast().start();
      node.awaitReady(PATIENCE);
      assertEquals("after the snapshot", get(node, LATE, valid).body());
      assertEquals(401, Http.get(node.uri(EARLY), PATIENCE).status());
    }
  }

  private static void servesDataOnlyAtItsSocket(TestNodeProcess node, String token)
      throws Exception {
    String reason = RecoveryStatus.UNVERIFIED.reason();
    Http.Answer refused = get(node, EARLY, token);
    assertEquals(503, refused.status());
    assertTrue(refused.body().contains(reason), refused.body());
    // The node registers its metrics after it opens the port. Until then, all of them are absent.
    Awaitility.await("a health metric")
        .atMost(PATIENCE)
        .untilAsserted(() -> assertEquals(0, Figures.of(node, "lockstep_raft_has_leader")));
    Figures.scrape(node).assertAbsent("lockstep_state");
    await(
        "the socket serves",
        () -> Curl.administrate(node.data, "GET", EARLY, "").equals("secret 200"));
    await(
        "the log has the reason",
        () ->
            node.logText()
                .lines()
                .filter(line -> line.contains("serves data "))
                .toList()
                .getLast()
                .endsWith("only at admin.sock: " + reason));
  }

  private static void startUntil(TestNodeProcess node, RecoveryStatus status) throws Exception {
    node.start();
    await(
        status.reason(),
        () -> Http.get(node.uri("/readyz"), PATIENCE).body().contains(status.reason()));
  }

  private static void await(String what, Callable<Boolean> condition) {
    Awaitility.await(what).atMost(PATIENCE).until(condition);
  }

  private static Http.Answer get(TestNodeProcess node, String target, String token) {
    return Http.send(
        "GET",
        node.uri(target),
        "",
        PATIENCE,
        "Authorization",
        "Bearer " + token,
        "Request-Timeout",
        "200ms");
  }

  private static Http.Answer administrate(
      TestNodeProcess node, String method, String path, String body) throws Exception {
    String answer = Curl.administrate(node.data, method, path, body);
    assertTrue(answer.matches("(?s).* 20[014]"), answer);
    return new Http.Answer(200, answer, null, null);
  }
}
