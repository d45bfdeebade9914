package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.clients.cli.CliRun;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code backup run} takes backups of a cluster that has no record of schedules. */
@InGroup(Group.OLDER_RELEASES)
class BackupRunOnReleaseIT {
  private static final String DONE = "This period has its backup already.\n";

  @TempDir private Path directory;
  private String endpoint = "";

  private CliRun run(String words, String... more) {
    List<String> all = new ArrayList<>(List.of(words.split(" ")));
    all.addAll(List.of(more));
    return CliRun.of(endpoint, all.toArray(String[]::new));
  }

  private CliRun backup(String folder, String options) {
    return run("backup run --once --every=365d " + options, "--to=" + directory.resolve(folder));
  }

  @Test
  void releasedNodeAndLevelFourGetBackupsAndAWarning() throws Exception {
    try (LocalCluster cluster = LocalCluster.of(1, Files.createDirectory(directory.resolve("c")))) {
      TestNodeProcess node = cluster.nodes.getFirst().release(Release.FOURTH);
      cluster.startAll();
      endpoint = node.uri("").toString();
      CliRun first = backup("a", "--name=old");
      assertTrue(first.ok().contains(run("status -o=json").json().text("cluster_id")), first.out());
      assertTrue(first.err().contains("below level 5"), first.err());
      assertEquals(DONE, backup("b", "--name=old").ok());

      node.kill9();
      node.release(null).start().awaitReady(Duration.ofSeconds(30));
      assertEquals(DONE, backup("b", "--name=old").ok());
      assertTrue(run("status").ok().contains("not recorded below level 5"));

      String socket = "--socket=" + node.data.resolve("admin.sock");
      run("role put backup --allow=backup:read", socket).ok();
      run("user put anonymous --roles=backup", socket).ok();
      run("auth mode enforce", socket).ok();
      CliRun unclaimed = backup("b", "--name=narrow");
      assertTrue(unclaimed.ok().startsWith("Saved"));
      assertTrue(unclaimed.err().contains("needs the permissions once:write"), unclaimed.err());
      assertEquals(DONE, backup("b", "--name=narrow").ok());
    }
  }
}
