package io.lockstep.system.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.clients.cli.CliRun;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A release restores a backup with a label, and its own backups mix with those that have one. */
@InGroup(Group.OLDER_RELEASES)
class BackupLabelIT {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  @TempDir private Path directory;

  @Test
  void labeledBackupRestoresWithTheReleaseAndOnlyAnotherClusterNeedsAChoice() throws Exception {
    Path folder = Files.createDirectory(directory.resolve("backups"));
    String labeled = folder.resolve("labeled.backup").toString();
    String id;
    try (LocalCluster cluster = LocalCluster.of(1, Files.createDirectory(directory.resolve("c")))) {
      TestNodeProcess node = cluster.nodes.getFirst().release(Release.FIFTH);
      cluster.startAll();
      String url = node.uri("").toString();
      Awaitility.await("the member's public key")
          .atMost(PATIENCE)
          .until(
              () -> Http.get(node.uri("/.well-known/jwks.json"), PATIENCE).body().contains("kid"));
      CliRun.of(url, "backup", "save", folder.resolve("old.backup").toString()).ok();
      CliRun.of(url, "backup", "run", "--once", "--every=365d", "--to=" + folder).ok();
      node.kill9();
      node.release(null).start().awaitReady(PATIENCE);
      CliRun.of(url, "backup", "save", labeled).ok();
      id = CliRun.of(url, "status", "-o=json").json().text("cluster_id");
    }
    Process old = Release.FIFTH.command(List.of("restore", labeled, "--id=n1", data("a"))).start();
    String said = new String(old.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, old.waitFor(), said);

    said = Launcher.run(0, "restore", folder.toString(), "--id=n1", data("b"));
    assertTrue(said.contains("from " + labeled), said);

    try (InputStream trial = Release.FIFTH.open("state.backup")) {
      Files.copy(trial, folder.resolve("nightly.backup"));
    }
    said = Launcher.run(2, "restore", folder.toString(), "--id=n1", data("d"));
    assertTrue(said.contains("labeled.backup  cluster " + id + " (n1=127."), said);
    assertTrue(
        said.matches("(?s).*\n  20\\S+  \\S+ bytes  nightly.backup  cluster unknown.*"), said);
  }

  private String data(String name) {
    return "--data=" + directory.resolve(name);
  }
}
