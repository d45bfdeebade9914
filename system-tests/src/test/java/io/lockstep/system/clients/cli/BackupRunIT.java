package io.lockstep.system.clients.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Json;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@code backup run} as a user that may only take backups. Each test has its own schedule on
 * one node, and periods of a year, so that it stays within one.
 */
class BackupRunIT {
  @TempDir private static Path home;
  private static LocalCluster cluster;
  private static TestNodeProcess node;

  @TempDir private Path folder;

  @BeforeAll
  static void start() throws IOException {
    cluster = LocalCluster.started(1, Files.createDirectory(home.resolve("cluster")));
    node = cluster.nodes.getFirst();
    admin("role", "put", "backup", "--allow=backup:read").ok();
    admin("role", "put", "team", "--allow=once:write,admin:*", "--allow=lease:write,admin").ok();
    for (String user : List.of("backup", "team", "root")) {
      admin("user", "put", user + "-user", "--roles=" + user).ok();
      admin("token", "create", user + "-user", "--out=" + home.resolve(user)).ok();
    }
    as("root", "auth", "mode", "enforce").ok();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static CliRun admin(String... arguments) {
    List<String> words = new ArrayList<>(List.of(arguments));
    words.add("--socket=" + node.data.resolve("admin.sock"));
    return CliRun.of(node.uri("").toString(), words.toArray(String[]::new));
  }

  private static Map<String, String> settings(String user) {
    return Map.of(
        "LOCKSTEP_ENDPOINTS",
        node.uri("").toString(),
        "LOCKSTEP_AUTH_TOKEN_FILE",
        home.resolve(user).toString());
  }

  private static CliRun as(String user, String... arguments) {
    return CliRun.of(settings(user), "", arguments);
  }

  private List<String> words(String name, String... more) {
    Stream<String> start =
        Stream.of("backup", "run", "--every=365d", "--name=" + name, "--to=" + folder.resolve("b"));
    return Stream.concat(start, Stream.of(more)).toList();
  }

  private CliRun once(String name, String... more) {
    List<String> words = new ArrayList<>(words(name, more));
    words.add(2, "--once");
    return as("backup", words.toArray(String[]::new));
  }

  /** Starts a scheduler whose upload never ends. */
  private Job uploading(String name, String... options) throws Exception {
    List<String> words = new ArrayList<>(List.of(Job.LAUNCHER));
    words.addAll(words(name, options));
    words.addAll(List.of("--", "bash", "-c", "exec 9> running; flock 9; echo started; cat pipe"));
    return new Job(folder, settings("backup"), words).awaitOutput("started");
  }

  private static Json schedule(String name) {
    return admin("status", "-o=json").json().list("backups").stream()
        .filter(schedule -> schedule.text("name").equals(name))
        .findFirst()
        .orElse(Json.NULL);
  }

  private List<Path> backups() throws IOException {
    try (Stream<Path> files = Files.list(folder.resolve("b"))) {
      return files.filter(file -> file.toString().endsWith(".backup")).toList();
    }
  }

  @Test
  void singleRunTakesOneBackupThatVerifiesAndStatusShowsIt() throws Exception {
    assertTrue(once("single").ok().startsWith("Saved revision"));
    assertEquals("This period has its backup already.\n", once("single").ok());
    assertEquals(1, backups().size());
    Path file = backups().getFirst();
    String status = admin("status").ok();
    assertTrue(status.contains("Backup   single, every 365d: revision "), status);
    assertTrue(status.contains(":" + file), status);

    String proof = Launcher.run(0, "backup", "verify", "--full", file.toString());
    assertTrue(proof.contains("matches its hash"), proof);
    Files.write(file, new byte[1], StandardOpenOption.APPEND);
    Launcher.run(1, "backup", "verify", file.toString(), "--full");
  }

  @Test
  void verifyChecksEachFileAndFailsIfOneIsDamaged() throws Exception {
    once("several").ok();
    String file = backups().getFirst().toString();
    String copy = Files.copy(Path.of(file), folder.resolve("copy")).toString();
    String damaged = Files.writeString(folder.resolve("damaged"), "not a backup").toString();
    String id = admin("status", "-o=json").json().text("cluster_id");

    String proof = Launcher.run(0, "backup", "verify", "--full", file, copy);
    assertEquals(
        2, proof.lines().filter(line -> line.startsWith("Cluster   " + id)).count(), proof);
    proof = Launcher.run(1, "backup", "verify", "--full", damaged, copy);
    assertTrue(proof.contains(copy + ":\nThe backup is intact"), proof);
    assertEquals(2, as("backup", "backup", "verify", file, copy).ok().lines().count());
    CliRun mixed = as("backup", "backup", "verify", damaged, copy);
    assertTrue(mixed.failed(1).contains(damaged), mixed.err());
    assertTrue(mixed.out().startsWith(copy + ": The backup is intact"), mixed.out());
  }

  @Test
  void rarerJobWithTheSameNameWritesItsFileAndLeavesThePeriod() throws Exception {
    as("backup", "backup", "run", "--once", "--every=1h", "--name=two", "--to=" + folder).ok();
    CliRun rarer = once("two");
    assertTrue(rarer.ok().startsWith("Saved") && rarer.err().contains("--name"), rarer.toString());
    assertEquals(1, backups().size());
    assertEquals(3_600_000, schedule("two").number("every_ms"));
  }

  @Test
  void backupThatWouldLeaveTooLittleSpaceIsNotWritten() throws Exception {
    assertTrue(once("space", "--min-free=999999TiB").failed(1).contains("would leave less"));
    assertEquals(List.of(), backups());
    once("space", "--min-free=0").ok();
  }

  @Test
  void onlyTheRoleForBackupsMayClaimAndOnlyAnAdministratorMayRetire() {
    as("team", words("guarded", "--once").toArray(String[]::new)).failed(77);
    as("backup", "kv", "put", "key", "value").failed(77);
    once("guarded").ok();
    as("backup", "backup", "retire", "guarded").failed(77);
    as("root", "backup", "retire", "guarded").ok();
    assertTrue(schedule("guarded").isNull());
  }

  @Test
  void failedUploadIsReportedWithoutSecretsAndRepeatedWithTheSameFile() throws Exception {
    Path seen = folder.resolve("seen");
    String script = "stat -c %i \"$1\" >> " + seen + "; exit $2 # password";
    String err = once("upload", "--", "sh", "-c", script, "sh", "{}", "3").failed(1);
    String status = admin("status").ok();
    assertTrue(status.contains("'upload' has failed: the upload command has exited with status 3"));
    assertFalse(schedule("upload").has("last"));

    once("upload", "--place=s3://key:password@bucket", "--", "sh", "-c", script, "sh", "{}", "0")
        .ok();
    assertEquals(4, Files.readAllLines(seen).size());
    assertEquals(1, Files.readAllLines(seen).stream().distinct().count());
    assertFalse(schedule("upload").flag("failing"));
    assertFalse((err + status + schedule("upload")).contains("password"));
  }

  @Test
  void commandMayMoveTheFileAway() throws Exception {
    Path moved = folder.resolve("it's moved");
    once("move", "--", "sh", "-c", "mv \"$LOCKSTEP_BACKUP_FILE\" \"$0\"", moved.toString()).ok();
    assertEquals(List.of(), backups());
    assertTrue(schedule("move").has("last"));
    as("backup", "backup", "verify", moved.toString()).ok();
  }

  @Test
  void signalStopsTheUploadAndFreesThePeriod() throws Exception {
    try (Job job = uploading("signal", "--ttl=10m")) {
      job.signal("TERM");
      assertEquals(0, job.awaitStatus(), job.output());
      assertFalse(job.hasProcesses());
    }
    assertTrue(schedule("signal").flag("failing"));
    once("signal").ok();
  }

  @Test
  void schedulerThatLosesItsClaimStopsTheUpload() throws Exception {
    try (Job job = uploading("lost", "--once")) {
      admin("backup", "retire", "lost").ok();
      assertEquals(76, job.awaitStatus(), job.output());
      assertFalse(job.hasProcesses());
    }
  }

  @Test
  void wrongOptionsAreRefusedBeforeAClaim() {
    once("Upper").failed(2);
    once("wrong", "--keep=30m").failed(2);
    once("wrong", "--min-free=much").failed(2);
    once("wrong", "true").failed(2);
    assertTrue(schedule("wrong").isNull());
  }
}
