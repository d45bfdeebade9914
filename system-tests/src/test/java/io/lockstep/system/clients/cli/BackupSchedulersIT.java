package io.lockstep.system.clients.cli;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Json;
import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two schedulers run while an upload fails, and while the leader and one of them are killed. */
@InGroup(Group.FAULTS)
class BackupSchedulersIT {
  /**
   * Uploads fail until the file {@code accepts} exists. While {@code hang} exists, the next upload
   * notes its scheduler and blocks. Each other upload notes the name and the checksum of its file.
   */
  private static final String UPLOAD =
      """
      cd "$SHARED"
      [ -e accepts ] || exit 3
      if rm hang 2> /dev/null; then touch "$SCHEDULER"; exec cat "$OLDPWD/pipe"; fi
      cp "$1" remote/.partial && mv remote/.partial "remote/${1##*/}"
      echo "${1##*/} $(cksum < "$1")" >> uploads
      """;

  @TempDir private Path shared;
  private String endpoints = "";

  @Test
  void noPeriodHasTwoBackupsTheFailureIsReportedAndTheNewestBackupRestores() throws Exception {
    Path remote = Files.createDirectory(shared.resolve("remote"));
    try (LocalCluster cluster =
        LocalCluster.started(3, Files.createDirectory(shared.resolve("old")))) {
      endpoints = cluster.nodes.stream().map(node -> node.uri("").toString()).collect(joining(","));
      assertTrue(CliRun.of(endpoints, "status").ok().contains("Backup   no schedule"));
      assertFalse(status().get("warnings").toString().contains("backup"));
      try (Job first = scheduler("first");
          Job second = scheduler("second")) {
        Job.until(
            "a report of the failed upload",
            () -> schedule().get("last_failure").text("reason", "").contains("with status 3"));
        Files.createFile(shared.resolve("accepts"));
        awaitBackupOf("before");
        assertTrue(schedule().has("last_failure"));

        Files.createFile(shared.resolve("hang"));
        Job.until("an upload that hangs", () -> hangs("first") || hangs("second"));
        cluster.leader().kill9();
        (hangs("first") ? first : second).signal("KILL");
        awaitBackupOf("after");

        Job survivor = hangs("first") ? second : first;
        survivor.signal("TERM");
        assertEquals(0, survivor.awaitStatus(), survivor.output());
        assertOneBackupInEachPeriod(first.output() + second.output());
      }
    }
    try (LocalCluster restored = LocalCluster.of(1, Files.createDirectory(shared.resolve("new")))) {
      TestNodeProcess node = restored.nodes.getFirst();
      Launcher.run(0, "restore", remote.toString(), "--id=n1", "--data=" + node.data);
      node.start().awaitReady(Duration.ofSeconds(30));
      assertEquals("after", Kv.at(node).get("phase?raw").body());
      endpoints = node.uri("").toString();
      assertEquals("default", schedule().text("name"));
      assertFalse(schedule().has("last"));
    }
  }

  private Job scheduler(String name) throws Exception {
    String options = "backup run --every=2s --ttl=4s --keep=2 --to";
    Stream<String> rest = Stream.of(shared.resolve("local").toString(), "--", "bash", "-c", UPLOAD);
    return new Job(
        shared,
        Map.of("LOCKSTEP_ENDPOINTS", endpoints, "SHARED", shared.toString(), "SCHEDULER", name),
        Stream.of(
                Stream.of(Job.LAUNCHER), Stream.of(options.split(" ")), rest, Stream.of("-", "{}"))
            .flatMap(words -> words)
            .toList());
  }

  private boolean hangs(String scheduler) {
    return Files.exists(shared.resolve(scheduler));
  }

  private Json status() {
    CliRun run = CliRun.of(endpoints, "status", "-o=json");
    return run.status() == 0 ? run.json() : Json.object();
  }

  private Json schedule() {
    return status().list("backups").stream().findFirst().orElse(Json.object());
  }

  /** Writes a value, and waits for a backup that has it. */
  private void awaitBackupOf(String phase) {
    CliRun put = CliRun.of(endpoints, "kv", "put", "phase", phase, "--timeout=2m", "-o=json");
    long revision = put.json().number("revision");
    Job.until(
        "a backup of revision " + revision,
        () -> schedule().get("last").number("revision", 0) >= revision);
  }

  private void assertOneBackupInEachPeriod(String output) throws IOException {
    List<String> uploads = Files.readAllLines(shared.resolve("uploads"));
    assertEquals(
        uploads.stream().map(line -> line.split(" ", -1)[0]).distinct().count(),
        uploads.stream().distinct().count(),
        uploads::toString);
    List<String> saved =
        output
            .lines()
            .filter(line -> line.startsWith("Saved"))
            .map(line -> line.substring(line.lastIndexOf('/')))
            .toList();
    assertTrue(saved.size() >= 2, output);
    assertEquals(saved.stream().distinct().toList(), saved);
  }
}
