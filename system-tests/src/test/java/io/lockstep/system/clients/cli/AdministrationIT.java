package io.lockstep.system.clients.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.ClusterStatus.Member;
import io.lockstep.client.Json;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Members;
import io.lockstep.conformance.Await;
import io.lockstep.conformance.Cluster;
import io.lockstep.ops.metrics.Scrape;
import io.lockstep.raft.peer.Ports;
import io.lockstep.system.harness.ClientCluster;
import io.lockstep.system.harness.Figures;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands for administrators against three nodes. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class AdministrationIT {
  private static final Path LAUNCHER = Path.of(System.getProperty("lockstep.home"), "bin/lockstep");

  @TempDir static Path folder;
  private static Cluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = ClientCluster.start(folder, 3);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static CliRun run(String... arguments) {
    String all =
        cluster.endpoints().stream().map(Object::toString).collect(Collectors.joining(","));
    return CliRun.of(Map.of("LOCKSTEP_ENDPOINTS", all, "LOCKSTEP_TIMEOUT", "90s"), "", arguments);
  }

  private static CliRun with(String option, String... arguments) {
    return run(Stream.concat(Stream.of(arguments), Stream.of(option)).toArray(String[]::new));
  }

  private static CliRun atSocket(String... arguments) {
    return with("--socket=" + folder.resolve("nodes/n1/admin.sock"), arguments);
  }

  private static String tokenOption(String user, String... options) {
    Path file = folder.resolve(user + ".token");
    Stream<String> create = Stream.of("token", "create", user, "--out=" + file);
    atSocket(Stream.concat(create, Stream.of(options)).toArray(String[]::new)).ok();
    return "--auth-token-file=" + file;
  }

  private static void assertHas(String text, String pattern) {
    assertTrue(Pattern.compile(pattern).matcher(text).find(), text);
  }

  private static String mode(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  @Test
  void transferMovesTheLeaderAndStatusShowsIt() throws Exception {
    String next = "n" + ((cluster.leader() + 1) % 3 + 1);
    assertEquals(next + " is the leader.\n", run("transfer", next).ok());
    Await.until(
        "status shows " + next,
        () -> run("status").out().matches("(?s).*\n" + next + " +leader +yes .*"));
    assertEquals(3, atSocket("status", "-o", "json").json().list("members").size());
    assertHas(run("transfer", "n9").failed(1), "member-not-found");
  }

  @Test
  void statusShowsAPreferredZoneAndWarnsIfNoVoterIsInIt() throws Exception {
    run("leader-zone").failed(2);
    assertHas(run("leader-zone", "two words").failed(2), "63 letters");
    assertHas(run("leader-zone", "Moon").ok(), "zone moon");
    Await.until("status shows the zone", () -> run("status").out().contains("in zone moon"));
    assertHas(run("status").ok(), "Warning: No voter is known to be in the zone moon");
    run("leader-zone", "--none").ok();
    Await.until("status shows no zone", () -> !run("status").out().contains("moon"));
  }

  @Test
  void quotaRefusesATeamAndShowsInUsageAndMetrics() throws Exception {
    run("kv", "put", "team a/one", "x".repeat(5_000)).ok();
    assertHas(run("usage").ok(), "\nteam a/ +1 +5.\\d KiB +\\d+%\n");
    run("quota", "set", "--prefix=team a/", "--keys=1", "--bytes=1048576").ok();
    atSocket("user", "put", "team", "--roles=root").ok();
    atSocket(
            "quota",
            "set",
            "--user=team",
            "--locks=5",
            "--requests-per-second=100",
            "--open-requests=7",
            "--object-bytes=2MiB",
            "--history-bytes=1048576")
        .ok();
    run("quota", "set", "--user=team", "--keys=5").failed(2);

    assertHas(run("kv", "put", "team a/two", "x").failed(1), "allows 1 key .*lockstep usage");
    String quotas = run("quota", "list").ok();
    assertHas(quotas, "team a/ +1 of 1 \\(100%\\) +5.\\d KiB of 1.0 MiB");
    assertHas(quotas, "\nteam +0 +0 of 5 \\(0%\\) +0 +0 +100/s");
    assertHas(quotas, "\nteam +history_bytes +0 B of 1.0 MiB");
    assertHas(quotas, "\nteam +object_bytes +0 B of 2.0 MiB");
    assertHas(quotas, "\nteam +open_requests +0 of 7");
    String labels = "{kind=\"prefix\",limit=\"keys\",name=\"team a/\"}";
    List<Scrape> pages = new ArrayList<>();
    for (Object endpoint : cluster.endpoints()) {
      pages.add(Figures.scrape(URI.create(endpoint.toString())));
    }
    // Only the node that has refused the write counts it, and a follower may be behind.
    for (String name : List.of("limit", "used", "refusals_total")) {
      String series = "lockstep_quota_" + name + labels;
      assertTrue(
          pages.stream().anyMatch(page -> page.has(series) && page.value(series) == 1), series);
    }

    run("quota", "remove", "--prefix=team a/").ok();
    assertHas(run("quota", "remove", "--prefix=team a/").failed(1), "name-not-found");
    atSocket("user", "delete", "team").ok();
    run("kv", "delete", "team a/one").ok();
    assertHas(run("quota", "list").ok(), "no quotas");
  }

  @Test
  void upgradeKeepsTheNewestLevel() {
    long level = run("upgrade", "-o", "json").json().number("level");
    assertEquals(level, run("status", "-o", "json").json().number("level_possible"));
  }

  @Test
  void nodeJoinsWithThePrintedCommandAndIsPromotedAndRemoved() throws Exception {
    String client = "--client=127.0.0.1:" + Ports.free();
    String peer = "--peer=127.0.0.1:" + Ports.free();
    assertHas(run("member", "add", "n2", client, peer).failed(1), "is a member already");
    String data = "--data=" + folder.resolve("n4's data");
    CliRun early = run("member", "add", "n4", client, peer, data, "--observer", "--wait=0");
    assertHas(early.failed(75), "n4 has not joined");
    ProcessBuilder shell = new ProcessBuilder("bash", "-c", "exec ./" + early.out());
    shell.directory(LAUNCHER.getParent().toFile()).environment().put("LOCKSTEP_HEAP", "256m");
    Process node =
        shell.redirectErrorStream(true).redirectOutput(folder.resolve("n4.log").toFile()).start();
    try {
      Await.until(
          "n4 has joined", () -> run("status").out().matches("(?s).*\nn4 +observer +yes.*"));
      Await.until("n4 has caught up", () -> run("member", "promote", "n4").status() == 0);
      Await.until("n4 votes", () -> run("status").out().contains("The cluster has 4 voters"));
      assertHas(run("member", "remove", "n4").ok(), "Removed n4");
      assertHas(run("member", "remove", "n4").failed(1), "member-not-found");
    } finally {
      node.destroyForcibly().waitFor();
    }
  }

  @Test
  void javaClientPromotesAndRemovesAnObserver(@TempDir Path work) throws Exception {
    String leader = cluster.endpoints().get(cluster.leader()).toString();
    try (LocalCluster joiners = LocalCluster.of(0, work);
        Lockstep client =
            Lockstep.builder()
                .environment(Map.of())
                .endpoints(leader)
                .timeout(Duration.ofSeconds(90))
                .build()) {
      TestNodeProcess n5 = joiners.layOut("n5", work).argument("--join", leader);
      n5.argument("--join-as", "observer").start().awaitReady(Duration.ofMinutes(1));
      Members members = client.admin().members();
      Await.until("n5 observes", () -> rolesOf("n5", members).equals(List.of("observer")));

      Await.until("n5 has caught up", () -> promotes("n5", members));
      Await.until("n5 votes", () -> rolesOf("n5", members).equals(List.of("voter")));

      members.remove("n5");
      Await.until("n5 is gone", () -> rolesOf("n5", members).isEmpty());
    }
  }

  private static List<String> rolesOf(String id, Members members) {
    return members.list().stream().filter(one -> one.id().equals(id)).map(Member::role).toList();
  }

  private static boolean promotes(String id, Members members) {
    try {
      members.promote(id);
      return true;
    } catch (LockstepException refused) {
      assertEquals(409, refused.status(), refused::toString);
      return false;
    }
  }

  @Test
  void firstAdministratorSetsUpAccessAndRevokesIt() throws Exception {
    run("user", "put", "alice", "--roles=root").ok(); // The node trusts its own user.
    String alice = tokenOption("alice");
    assertEquals("rw-------", mode(folder.resolve("alice.token")));
    assertHas(
        with(alice, "user", "put", "ci:job", "--roles=viewer").err(), "viewer does not exist");
    with(alice, "role", "put", "viewer", "--allow=cluster:read", "--allow=key:read,write:a:b/*")
        .ok();
    assertHas(with(alice, "role", "list").ok(), "viewer +key +read,write +prefix a:b/\n");
    assertHas(with(alice, "user", "list").ok(), "ci:job +viewer +0 +no\n");
    String job = tokenOption("ci:job", "--ttl=2d", "--label=\033[31m");
    assertHas(with(alice, "token", "list", "ci:job").ok(), "\\\\u001b\\[31m\n");
    try {
      with(alice, "auth", "mode", "enforce").ok();
      assertHas(with(job, "auth", "status").ok(), "User  ci:job\nMode  enforce");
      with(job, "status").ok();
      assertHas(run("user", "list").failed(77), "LOCKSTEP_AUTH_TOKEN");
      Path backup = folder.resolve("forbidden.backup");
      assertHas(
          with(job, "backup", "save", backup.toString()).failed(77),
          "permission backup:read .*lockstep role put");
      with(job, "backup", "save", "--stale", backup.toString()).failed(77);
      assertFalse(Files.exists(backup));
      String id =
          with(alice, "token", "list", "ci:job", "-o=json").json().list("tokens").get(0).text("id");
      with(alice, "token", "revoke", "ci:job", id).ok();
      with(job, "backup", "save", backup.toString()).failed(77);
    } finally {
      atSocket("auth", "mode", "off").ok();
    }
    with(alice, "user", "delete", "ci:job").ok();
    assertHas(atSocket("user", "get", "ci:job").failed(1), "name-not-found");
  }

  @Test
  void roleSurvivesARoundTripThroughAFile() throws Exception {
    String role =
        atSocket(
                "role",
                "put",
                "first",
                "--allow=lock:write:é",
                "--allow=Lease:Write",
                "--allow=tree:read:/app/*",
                "-o=json")
            .ok();
    Path file = Files.writeString(folder.resolve("role.json"), "\uFEFF" + role);
    atSocket("role", "put", "other", "--file=" + file).ok();
    assertEquals(role.replace("first", "other"), atSocket("role", "get", "other", "-o=json").ok());
    assertHas(atSocket("role", "get", "other").ok(), "other +tree +read +prefix /app/\n");
    atSocket("role", "delete", "other").ok();
    atSocket("role", "get", "other").failed(1);
  }

  @Test
  void tokenIsNotCreatedIfItsFileCannotBeWritten() {
    atSocket("user", "put", "bob", "--roles=").ok();
    assertHas(
        atSocket("token", "create", "bob", "--out=" + folder.resolve("no/file")).failed(2),
        "does not exist");
    assertEquals(List.of(), atSocket("token", "list", "bob", "-o=json").json().list("tokens"));
  }

  @Test
  void verifyAcceptsASavedBackupAndRefusesEveryDamage() throws Exception {
    cluster.send(0, "PUT", "/v1/kv/saved", "value");
    Path file = folder.resolve("saved.backup");
    Json saved = run("backup", "save", file.toString(), "-o=json").json();
    assertEquals(Files.size(file), saved.number("bytes"));
    assertEquals("rw-------", mode(file));
    byte[] backup = Files.readAllBytes(file);
    verify(backup).ok();
    for (int i = 0; i < backup.length; i += i < 16 || i > backup.length - 100 ? 1 : 40) {
      byte[] altered = backup.clone();
      altered[i] ^= 4;
      verify(altered).failed(1);
      assertHas(verify(Arrays.copyOf(backup, i)).failed(1), "incomplete");
    }
    assertHas(verify(Arrays.copyOf(backup, backup.length + 1)).failed(1), "more bytes");
    int savedByEtcdctl = Math.ceilDiv(backup.length, 512) * 512 + 32;
    verify(Arrays.copyOf(backup, savedByEtcdctl)).ok();
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (GZIPOutputStream gzip = new GZIPOutputStream(compressed)) {
      gzip.write(backup);
    }
    verify(compressed.toByteArray()).ok();
    assertHas(verify(Arrays.copyOf(compressed.toByteArray(), 40)).failed(1), "gzip");
  }

  private static CliRun verify(byte[] bytes) throws IOException {
    return run("backup", "verify", Files.write(folder.resolve("copy"), bytes).toString());
  }

  @Test
  @Order(Integer.MAX_VALUE) // it leaves the cluster without a majority
  void withoutALeaderOnlyAStaleBackupSucceeds() throws Exception {
    cluster.send(0, "PUT", "/v1/kv/stale", "kept without a leader");
    cluster.send(0, "GET", "/v1/kv/stale", ""); // n1 has applied the write afterwards
    Path file = Files.writeString(folder.resolve("stale.backup"), "older backup");
    cluster.kill(1);
    cluster.kill(2);
    Await.until("n1 knows no leader", () -> run("status").status() == 69);
    assertHas(run("status").out(), "Warning: n1 knows no leader");
    run("backup", "save", file.toString(), "--timeout=1s").failed(69);
    assertEquals("older backup", Files.readString(file));
    CliRun stale = run("backup", "save", "--stale", file.toString());
    stale.ok();
    assertHas(stale.err(), "state of n1, which may lack the writes");
    assertHas(Files.readString(file, ISO_8859_1), "kept without a leader");
  }
}
