package io.lockstep.system.server.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Json;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.testing.LogsError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node loses no line of its audit log while the disk of that log is full. */
@LogsError("lines to the audit log")
class FullAuditLogIT {
  private static final String LONG_KEY = "k".repeat(1_000);
  private static final int WRITES_MAX = 20_000;

  @TempDir private Path folder;

  @Test
  void linesWaitAndFurtherWritesGoToOtherNodes() throws Exception {
    try (LocalCluster cluster = LocalCluster.of(3, folder)) {
      Path audit = folder.resolve("audit.log");
      TestNodeProcess node = cluster.nodes.getFirst().argument("--audit", audit.toString());
      cluster.startAll();
      RawHttpClient http = new RawHttpClient(node.clientPort);
      String grant = http.post("/v1/locks/held:acquire", "{\"ttl\":\"10m\"}").text();
      Program.until("the line is written", () -> count(audit, "held") == 1);
      Files.delete(audit);
      Files.createSymbolicLink(audit, Path.of("/dev/full"));

      int applied = 0;
      while (http.put("/v1/kv/" + LONG_KEY, "v").status() != 503) {
        assertTrue(++applied < WRITES_MAX, "the node refuses writes before its queue overflows");
      }

      assertEquals(503, http.post("/v1/locks/other:acquire", "{}").status());
      String token = "{\"token\":" + Json.parse(grant).number("token") + "}";
      assertEquals(200, http.post("/v1/locks/held:renew", token).status());
      assertEquals(200, http.post("/v1/locks/held:release", token).status());
      String all =
          cluster.nodes.stream()
              .map(one -> one.uri("").toString())
              .collect(Collectors.joining(","));
      Launcher.run(0, "kv", "put", "elsewhere", "v", "--endpoints", all);
      String status = Launcher.run(0, "status", "--endpoints", node.uri("").toString());
      assertTrue(status.contains("n1 cannot write its audit log"), status);

      Files.delete(audit);
      Program.until("the lines are written", () -> count(audit, "held") == 2);
      assertEquals(applied, count(audit, LONG_KEY));
      assertEquals(0, count(audit, "dropped_lines"));
      Program.until("writes pass", () -> http.put("/v1/kv/" + LONG_KEY, "v").status() == 200);
    }
  }

  private static long count(Path audit, String text) throws IOException {
    List<String> lines = Files.exists(audit) ? Files.readAllLines(audit) : List.of();
    return lines.stream().filter(line -> line.contains(text)).count();
  }
}
