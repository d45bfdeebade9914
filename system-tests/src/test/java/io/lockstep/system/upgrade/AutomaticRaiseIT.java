package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Level;
import io.lockstep.system.clients.cli.CliRun;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that has run this version for a day raises the level of the last release by itself. */
class AutomaticRaiseIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final @Nullable Release THIS_VERSION = null;

  @Test
  void levelRisesAfterADayUnlessTheNodeWentBackOrHoldsIt(@TempDir Path directory) throws Exception {
    try (LocalCluster cluster = LocalCluster.of(1, directory)) {
      TestNodeProcess node = cluster.nodes.getFirst();
      node.release(Release.LAST).start().awaitReady(PATIENCE);
      restart(node, THIS_VERSION);
      assertStatusSays("The leader raises the level in 23h", node);

      letADayPass(node);
      restart(node, Release.LAST);
      restart(node, THIS_VERSION);
      assertStatusSays("The leader raises the level in 23h", node);

      letADayPass(node);
      restart(node.environment("LOCKSTEP_HOLD_LEVEL", "true"), THIS_VERSION);
      assertStatusSays("--hold-level is set on n1", node);
      assertEquals(Release.LAST.level, level(node));

      restart(node.environment("LOCKSTEP_HOLD_LEVEL", "false"), THIS_VERSION);
      Awaitility.await("the newest level")
          .atMost(PATIENCE)
          .until(() -> level(node) == Level.NEWEST);
    }
  }

  private static void restart(TestNodeProcess node, @Nullable Release release) throws Exception {
    node.kill9();
    node.release(release).start().awaitReady(PATIENCE);
  }

  /** Moves back the time that the next start reads. */
  private static void letADayPass(TestNodeProcess node) throws IOException {
    Path file = node.data.resolve("level-support");
    String[] timeAndRest = Files.readString(file).split(" ", 2);
    Instant dayBefore = Instant.parse(timeAndRest[0]).minus(Duration.ofDays(1));
    Files.writeString(file, dayBefore + " " + timeAndRest[1]);
  }

  private static void assertStatusSays(String text, TestNodeProcess node) {
    CliRun status = CliRun.of(node.uri("").toString(), "status");
    assertTrue(status.out().contains(text), status::toString);
  }

  private static long level(TestNodeProcess node) {
    return Http.get(node.uri("/v1/cluster"), PATIENCE).number("level");
  }
}
