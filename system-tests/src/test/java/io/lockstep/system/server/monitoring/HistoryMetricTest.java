package io.lockstep.system.server.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.ops.stall.FailOnStall;
import io.lockstep.system.harness.MonitoredNode;
import io.vertx.core.http.HttpMethod;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(FailOnStall.class)
class HistoryMetricTest {
  @Test
  void historyThatLacksSpaceShowsItsShortfall(@TempDir Path directory) throws Exception {
    try (MonitoredNode node = new MonitoredNode(directory)) {
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() ->
              node.send(HttpMethod.POST, "/v1/cluster/limits", "{\"quota_bytes\":4000000}")
                  .contains("\"quota_bytes\":4000000"));
      assertEquals(0, shortfall(node));
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> {
            node.send(HttpMethod.PUT, "/v1/kv/large", "x".repeat(400_000));
            return shortfall(node) > 3_000;
          });
    }
  }

  private static double shortfall(MonitoredNode node) throws TimeoutException {
    return node.scrape().value("lockstep_history_shortfall_seconds");
  }
}
