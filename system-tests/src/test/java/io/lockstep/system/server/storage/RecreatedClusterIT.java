package io.lockstep.system.server.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.harness.Tools;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster that begins again without its data must not pass for the old one. */
@InGroup(Group.FAULTS)
class RecreatedClusterIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @TempDir private Path directory;

  @Test
  void loneNodeFoundsNoClusterWhileItsFileSystemIsMissing() throws Exception {
    Tools.requireRoot();
    if (Tools.run("unshare", "--mount", "true") != 0) {
      Tools.skip("needs the right to create a mount namespace");
    }
    try (LocalCluster cluster = LocalCluster.of(1, directory)) {
      Path disk = Files.createDirectory(directory.resolve("disk"));
      TestNodeProcess node =
          cluster
              .layOut("n1", disk)
              .alone()
              .environment("XDG_STATE_HOME", directory.resolve("state").toString());
      // Each start has an empty file system, as if somebody had deleted the folder of a trial.
      for (int start = 0; start < 2; start++) {
        node.release(arguments -> withEmptyDisk(disk, arguments)).start().awaitReady(PATIENCE);
        node.kill9();
      }

      assertFalse(node.release(null).start().awaitReadyOrEnd(PATIENCE));

      assertEquals(71, node.awaitExit(PATIENCE));
      String log = node.logText();
      assertTrue(log.contains("no file system is mounted at " + disk.toRealPath()), log);
      String old = log.replaceFirst("(?s).*--abandon-cluster (\\w+).*", "$1");
      node.argument("--abandon-cluster", old).start().awaitReady(PATIENCE);
    }
  }

  private static ProcessBuilder withEmptyDisk(Path disk, List<String> arguments) {
    ProcessBuilder builder = Launcher.command(arguments);
    String script = "mount -t tmpfs disk \"$0\"; exec \"$@\"";
    builder
        .command()
        .addAll(0, List.of("unshare", "--mount", "sh", "-ec", script, disk.toString()));
    return builder;
  }

  @Test
  void watchOrPollAfterARevisionThatTheClusterHasNotReachedGets410() throws Exception {
    try (LocalCluster cluster = LocalCluster.started(1, directory)) {
      TestNodeProcess node = cluster.nodes.getFirst();
      long last = Kv.at(node).write("k", "v");
      long foreign = last + 500;
      for (String target :
          List.of("kv/k?since=", "kv/absent?consistency=stale&since=", "elections/e?since=")) {
        assertEquals(410, Http.get(node.uri("/v1/" + target + foreign), PATIENCE).status(), target);
        assertEquals(204, Http.get(node.uri("/v1/" + target + last), PATIENCE).status(), target);
      }
      String watches = "{\"watches\":[{\"id\":\"a\",\"key\":\"k\",\"from\":" + foreign + "}]}";
      for (Http.Answer answer :
          List.of(
              Http.get(node.uri("/v1/watch/k?from=" + foreign), PATIENCE),
              Http.send(
                  "GET", node.uri("/v1/watch/k"), "", PATIENCE, "Last-Event-ID", "" + foreign),
              Http.send("POST", node.uri("/v1/watch"), watches, PATIENCE))) {
        assertEquals("cluster-mismatch", answer.text("code"));
      }
    }
  }
}
