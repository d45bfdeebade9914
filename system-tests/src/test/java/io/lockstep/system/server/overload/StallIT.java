package io.lockstep.system.server.overload;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.metrics.Scrape;
import io.lockstep.ops.node.Curl;
import io.lockstep.ops.stall.Stalls;
import io.lockstep.system.harness.Figures;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestJvmOptions;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node reports its stalls, and the report fails the test that started the node. */
@InGroup(Group.SERVER)
class StallIT {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final String OBSERVE = "{\"mode\":\"observe\"}";

  /** A node that only interprets its JSON writer needs long to send a large value. */
  private static final String SLOW_JSON =
      " -XX:CompileCommand=quiet -XX:CompileCommand=exclude,io.lockstep.frontend.request.*::*";

  private static final Pattern REPORT =
      Pattern.compile("thread=clients route=\"GET /v1/kv\" user=anonymous request_id=\\S+\n\tat ");

  @Test
  void aLongTurnIsCountedAndLoggedWithItsRequest(@TempDir Path directory) throws Exception {
    LocalCluster cluster = LocalCluster.of(1, directory);
    TestNodeProcess node = cluster.nodes.getFirst();
    node.argument("--stall-threshold", "10ms")
        .environment("LOCKSTEP_JAVA_OPTS", TestJvmOptions.TEXT + SLOW_JSON);
    try {
      cluster.startAll();
      Http.send("PUT", node.uri("/v1/kv/large"), "\u0001".repeat(512 << 10), PATIENCE);
      Awaitility.await("the node identifies its clients")
          .atMost(PATIENCE)
          .until(() -> Curl.administrate(node.data, "POST", "/v1/auth", OBSERVE).endsWith(" 200"));
      Awaitility.await("the report of the read")
          .atMost(PATIENCE)
          .until(() ->
              Http.get(node.uri("/v1/kv/large"), PATIENCE).status() == 200
                  && REPORT.matcher(node.logText()).find());

      Scrape metrics = Figures.scrape(node);
      assertTrue(metrics.value("lockstep_thread_stalls_total{thread=\"clients\"}") >= 1);
      assertTrue(metrics.value("lockstep_thread_longest_turn_seconds{thread=\"clients\"}") > 0.01);
    } finally {
      String failure = assertThrows(AssertionError.class, cluster::close).getMessage();
      assertTrue(failure.startsWith("n1: " + Stalls.LINE), failure);
    }
  }
}
