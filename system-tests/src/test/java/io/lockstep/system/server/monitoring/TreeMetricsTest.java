package io.lockstep.system.server.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.kv.command.Level;
import io.lockstep.ops.stall.FailOnStall;
import io.lockstep.system.harness.MonitoredNode;
import io.vertx.core.http.HttpMethod;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(FailOnStall.class)
class TreeMetricsTest {
  private static final String EXISTS =
      "lockstep_zookeeper_requests_seconds_count{operation=\"exists\"}";

  @Test
  void sessionWithAWatchShowsInTheMetrics(@TempDir Path directory) throws Exception {
    try (MonitoredNode node = new MonitoredNode(directory)) {
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() ->
              node.send(HttpMethod.GET, "/v1/cluster", "").contains("\"level\":" + Level.NEWEST));
      assertEquals(0, node.scrape().value("lockstep_tree_sessions"));

      node.watchTree();

      Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> node.scrape().has(EXISTS));
      var metrics = node.scrape();
      assertEquals(1, metrics.value(EXISTS));
      assertEquals(1, metrics.value("lockstep_tree_sessions"));
      assertEquals(1, metrics.value("lockstep_zookeeper_connections"));
      assertEquals(1, metrics.value("lockstep_zookeeper_watches"));
      assertEquals(0, metrics.value("lockstep_zookeeper_open_requests"));
      assertEquals(4, metrics.value("lockstep_tree_nodes"));
    }
  }
}
