package io.lockstep.system.server.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.node.Curl;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.harness.Tools;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Settings of operators on real nodes: limits, origins and redirects. */
@InGroup(Group.LIMITS)
class OperatorIT {
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  @Test
  void limitsAreDurableAndClientsAreRedirectedToTheLeader(@TempDir Path directory)
      throws Exception {
    Tools.require("curl", "curl");
    try (LocalCluster cluster = LocalCluster.of(3, directory)) {
      cluster.nodes.forEach(node ->
          node.environment("LOCKSTEP_ALLOW_ORIGIN", "http://a.example,https://b.example/")
              .argument("--snapshot-entries", "100"));
      cluster.startAll();
      TestNodeProcess leader = cluster.leader();
      TestNodeProcess follower = cluster.except(leader).getFirst();
      followed(leader, follower);
      String shared = Curl.run("-i", "-H", "Origin: https://b.example", url(follower, "/livez"));
      assertTrue(shared.contains("ccess-control-allow-origin: https://b.example"), shared);
      limits(cluster, follower);
    }
  }

  private static String url(TestNodeProcess node, String path) {
    return node.uri(path).toString();
  }

  private static void followed(TestNodeProcess leader, TestNodeProcess follower) throws Exception {
    String target = url(follower, "/v1/kv/sent?redirect=1");
    String[] put = {
      "-L", "--location-trusted", "-X", "PUT", "-d", "blue", "-w", "%{url_effective}"
    };
    List<String> arguments = new ArrayList<>(List.of(put));
    arguments.add(target);
    String answer = Curl.run(arguments.toArray(String[]::new));
    assertTrue(answer.contains("\"version\":1"), answer);
    assertTrue(answer.endsWith(url(leader, "/v1/kv/sent")), answer);
    assertEquals("blue", Curl.run("-L", url(follower, "/v1/kv/sent?raw&redirect")));
  }

  /** Checks that limits survive a snapshot and a restart of all nodes. */
  private static void limits(LocalCluster cluster, TestNodeProcess follower) throws Exception {
    String answer =
        Curl.run(url(follower, "/v1/cluster/limits"), "-d", "{\"quota_bytes\":123456789}");
    assertTrue(answer.contains("\"quota_bytes\":123456789"), answer);
    for (int i = 0; i < 250; i++) {
      Http.send("PUT", follower.uri("/v1/kv/k" + i % 5), "x", PATIENCE);
    }
    for (TestNodeProcess node : cluster.nodes) {
      node.kill9();
    }
    cluster.startAll();
    for (TestNodeProcess node : cluster.nodes) {
      Http.Answer now = Http.get(node.uri("/v1/cluster/limits"), PATIENCE);
      assertEquals(123_456_789, now.number("quota_bytes"), now.body());
    }
    // The killed process has left its socket behind.
    String socket = follower.data.resolve("admin.sock").toString();
    String local = Curl.run("--unix-socket", socket, "http://node/v1/cluster/limits");
    assertTrue(local.contains("\"quota_bytes\":123456789"), local);
  }
}
