package io.lockstep.system.server.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.Figures;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.NodeLogs;
import io.lockstep.system.harness.ProgressWait;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node serves clients and stops normally even if nobody reads its log. */
class UnreadLogIT {
  private static final Duration PATIENCE = Duration.ofSeconds(5);
  private static final Duration LONG = Duration.ofSeconds(30);

  @Test
  void anUnreadLogDelaysNobody(@TempDir Path directory) throws Exception {
    List<Integer> ports = LocalCluster.freePorts(2);
    Process node =
        new TestNodeProcess("n1", ports.get(0), ports.get(1), directory)
            .alone()
            .start(ProcessBuilder.Redirect.PIPE);
    URI root = URI.create("http://127.0.0.1:" + ports.get(0));
    try (BufferedReader log = node.inputReader()) {
      assertTrue(
          ProgressWait.until(
              node, LONG, () -> Http.get(root.resolve("/readyz"), PATIENCE).status() == 200),
          "the node becomes ready");
      writeLines(root, 900);
      assertEquals(200, Http.get(root.resolve("/livez"), PATIENCE).status());
      double dropped = Figures.scrape(root).value("lockstep_log_lines_dropped_total");
      assertTrue(dropped > 0, "lines are dropped, and counted");
      assertTrue(readUntil(log, "log lines were dropped"), "the log says that lines are missing");
      writeLines(root, 300);
      node.destroy();
      assertTrue(node.waitFor(10, TimeUnit.SECONDS), "the node stops though nobody reads");
      assertEquals(143, node.exitValue());
    } finally {
      node.destroyForcibly();
    }
  }

  /** Writes log lines: each forced release of a lock writes about 400 bytes. */
  private static void writeLines(URI root, int count) {
    URI force = root.resolve("/v1/locks/none?force=true&token=1&reason=" + "x".repeat(256));
    AtomicInteger left = new AtomicInteger(count);
    try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < 8; i++) {
        clients.execute(() -> {
          while (left.getAndDecrement() > 0) {
            assertEquals(409, Http.send("DELETE", force, "", PATIENCE).status());
          }
        });
      }
    }
  }

  private static boolean readUntil(BufferedReader log, String text) throws IOException {
    String line = log.readLine();
    while (line != null && !line.contains(text)) {
      NodeLogs.check("n1", line);
      line = log.readLine();
    }
    return line != null;
  }
}
