package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.kv.command.Level;
import io.lockstep.system.clients.cli.CliRun;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A team with a quota writes as fast after the upgrade from the third release as before it. */
@InGroup(Group.OLDER_RELEASES)
class BusyTeamIT {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** Together, the writes of one round exceed the default budget of level 4 several times. */
  private static final int WRITES = 200;

  private static final String VALUE = "x".repeat(30_000);

  @Test
  void noWriteIsRefusedBeforeDuringOrAfterTheRaise(@TempDir Path directory) throws Exception {
    try (LocalCluster cluster = LocalCluster.of(1, directory)) {
      TestNodeProcess node = cluster.nodes.getFirst().argument("--quota-mib", "16");
      node.release(Release.THIRD).start().awaitReady(PATIENCE);
      Awaitility.await("the cluster is at level 3").atMost(PATIENCE).until(() -> level(node) == 3);
      String quota = "{\"keys\":100,\"bytes\":\"4MiB\"}";
      assertEquals(
          200, Http.send("PUT", node.uri("/v1/quotas/prefixes/team/"), quota, PATIENCE).status());
      write(node);

      node.signal("TERM");
      node.awaitExit(PATIENCE);
      node.release(null).start().awaitReady(PATIENCE);
      write(node);
      CompletableFuture<Void> during = CompletableFuture.runAsync(() -> write(node));
      CliRun.of(node.uri("").toString(), "upgrade").ok();
      during.join();

      assertEquals(Level.NEWEST, level(node));
      write(node);
    }
  }

  private static long level(TestNodeProcess node) {
    return Http.get(node.uri("/v1/cluster"), PATIENCE).numberOr("level", 0);
  }

  private static void write(TestNodeProcess node) {
    for (int i = 0; i < WRITES; i++) {
      Http.Answer put = Http.send("PUT", node.uri("/v1/kv/team/" + i % 50), VALUE, PATIENCE);
      assertEquals(2, put.status() / 100, put::toString);
    }
  }
}
