package io.lockstep.system.clients.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Json;
import io.lockstep.client.Lockstep;
import io.lockstep.client.Watch;
import io.lockstep.client.WatchEvent;
import io.lockstep.conformance.Await;
import io.lockstep.conformance.Cluster;
import io.lockstep.kv.command.Level;
import io.lockstep.ops.metrics.Scrape;
import io.lockstep.system.harness.ClientCluster;
import io.lockstep.system.harness.Launcher;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Does each task of an operator with one command, on three nodes with TLS and permissions. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class OperatorTasksIT {
  @TempDir static Path folder;
  private static Cluster cluster;
  private static String socket;

  /** The token of the user app, which may use locks and keys, and only read the cluster. */
  private static String appToken;

  @BeforeAll
  static void start() throws Exception {
    cluster = ClientCluster.startClosed(folder, 3);
    socket = " --socket=" + folder.resolve("nodes/n1/admin.sock");
    Await.until("users exist", () -> run("user put alice --roles=root" + socket).status() == 0);
    run("role put app --allow=lock:write --allow=election:write --allow=semaphore:write"
            + " --allow=lease:write --allow=key:write --allow=cluster:read")
        .ok();
    run("user put app --roles=app").ok();
    run("token create app --out=" + folder.resolve("app.token")).ok();
    appToken = Files.readString(folder.resolve("app.token")).strip();
    run("auth mode enforce").ok();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  /** Runs a command as the administrator alice, who knows only the first node. */
  private static CliRun run(String command) {
    return CliRun.of(
        Map.of(
            "LOCKSTEP_ENDPOINTS", cluster.endpoints().getFirst().toString(),
            "LOCKSTEP_CERTS", folder.resolve("alice").toString(),
            "LOCKSTEP_TIMEOUT", "90s"),
        "",
        command.split(" "));
  }

  private static CliRun runAsApp(String command) {
    return run(command + " --auth-token-file=" + folder.resolve("app.token"));
  }

  private static Json postAsApp(String target, String body) throws Exception {
    HttpResponse<String> response =
        cluster.send(
            0, "POST", target, body.replace('\'', '"'), "Authorization", "Bearer " + appToken);
    assertEquals(2, response.statusCode() / 100, response.body());
    return Json.parse(response.body());
  }

  private static void assertHas(String text, String pattern) {
    assertTrue(Pattern.compile(pattern, Pattern.DOTALL).matcher(text).find(), text);
  }

  @Test
  void showAndReleaseWorkForLocksElectionsAndSemaphores() throws Exception {
    for (String kinds : List.of("locks", "elections", "semaphores")) {
      String acquire = "/v1/" + kinds + (kinds.equals("elections") ? "/j:campaign" : "/j:acquire");
      String rest = (kinds.equals("semaphores") ? ",'limit':1" : "") + ",'ttl':'1h'}";
      postAsApp(acquire, "{'owner':'hung'" + rest);
      postAsApp(acquire, "{'owner':'next','keep':true,'queue_ttl':'5m'" + rest);
      assertHas(run(kinds + " show j").ok(), "\nHOLDER .*\nhung +app .*\nWAITER .*\nnext +app ");

      assertHas(runAsApp(kinds + " release j --force --reason=x").failed(77), ":admin");
      run(kinds + " release j --force --reason=a&b").ok();
      assertHas(
          run(kinds + " show j" + socket).ok(),
          "\nHOLDER .*\nnext +app .*\nFORMER HOLDER .*\nhung +app .* ago +forced: a&b\n");
      run(kinds + " release j --force --reason=again" + socket).ok();
      assertHas(run(kinds + " show j").ok(), "^'j' (is free|has no leader|has 0 of 1)");
    }
  }

  @Test
  void leaseListShowsUserOwnerAndContents() throws Exception {
    String lease = postAsApp("/v1/leases", "{'ttl':'1h'}").text("id");
    postAsApp("/v1/locks/report:acquire", "{'owner':'db1','lease':'" + lease + "'}");
    for (int i = 0; i < 5; i++) {
      runAsApp("kv put up/" + i + " yes --lease=" + lease).ok();
    }
    String row = " app +db1 +lock report, key up/0, key up/1, key up/2 and 2 more\n";
    assertHas(run("lease list").ok(), lease + "[^\n]*" + row);
    run("lease revoke " + lease + socket).ok();
    run("lease show " + lease + socket).failed(1);
  }

  @Test
  void socketServesKeysAndWatchesWithoutCredentials() throws Exception {
    Path file = folder.resolve("nodes/n1/admin.sock");
    try (Lockstep client = Lockstep.builder().settings().withSocket(file).connect();
        Watch watch = client.watch("local").open()) {
      CliRun.of(Map.of(), "", "kv", "put", "local", "yes", "--timeout=90s", socket.strip()).ok();
      assertEquals(1, ((WatchEvent.Changes) watch.take()).changes().size());
    }
    assertHas(run("kv get local" + socket).ok(), "yes");
    assertHas(run("kv get local --socket=" + folder.resolve("none")).failed(69), "cannot connect");
    assertHas(run("check" + socket).failed(2), "--endpoints");
  }

  @Test
  void limitsAreShownAndChanged() {
    assertHas(run("limits").ok(), "\nquota_bytes +16.0 MiB\n");
    runAsApp("limits set quota_bytes=32MiB").failed(77);
    assertHas(
        run("limits set quota_bytes=32MiB history-age-max=2d waiters_on_lock_max=50").ok(),
        "\nquota_bytes +16.0 MiB +32.0 MiB\n");
    Json limits = run("limits -o=json" + socket).json();
    assertEquals(172_800_000, limits.number("history_age_max_ms"));
    assertEquals(50, limits.number("waiters_on_lock_max"));
    assertHas(run("limits set quota_byte=1").failed(2), "did you mean quota_bytes");
    assertHas(run("limits set quota_bytes=1").failed(1), "must be from 1048576");
  }

  @Test
  void compactKeepsTheNewestRevisions() {
    runAsApp("compact --before=1h").failed(77);
    assertHas(run("compact --before=400000").failed(2), "is in the future");
    assertHas(run("compact --before=1s").ok(), "begins at revision 1. The newest \\d+ revisions");
  }

  @Test
  void verifyDescribesABackupFromTheSocket() throws Exception {
    run("kv put large/a " + "x".repeat(300_000)).ok();
    run("kv put small/a x").ok();
    Path file = folder.resolve("saved.backup");
    long revision = run("backup save -o=json " + file + socket).json().number("revision");
    assertHas(
        Launcher.run(0, "backup", "verify", file.toString()),
        "intact.*\nRevision +"
            + revision
            + "\nTime +20.*\nLevel +"
            + Level.NEWEST
            + "\nKeys .*\nUsers +2\n"
            + ".*PREFIX\n +1 +29\\d.\\d KiB +large/\n.* small/\n");
  }

  @Test
  void checkAcceptsTheOptionsOfARunningNodeAndNamesEachFault() throws Exception {
    String client = cluster.endpoints().getFirst().getAuthority();
    String peer = run("status -o=json").json().list("members").getFirst().text("peer");
    String options = " --client=" + client + " --peer=" + peer + " --tls=" + folder.resolve("n1");
    String data = " --data=" + folder.resolve("nodes/n1");
    String right = "node --check --id=n1 --cluster=n1=" + peer + options + data;
    assertHas(Launcher.run(0, right.split(" ")), "a node runs on it.*n1 can start");

    Path missing = folder.resolve("missing");
    String wrong = "node --check --id=n2 --cluster=n2=" + peer + options + " --data=" + missing;
    assertHas(
        Launcher.run(74, wrong.split(" ")),
        "certificates +FAILED.*data +ok.*client port +FAILED.*n2 cannot start");
    assertFalse(Files.exists(missing));
  }

  @Test
  void debugArchiveHasAllMembersAndNoSecret() throws Exception {
    Path password = Files.writeString(folder.resolve("password"), "planted-password");
    run("user put app --roles=app --password-file=" + password).ok();
    String key = Files.readString(folder.resolve("n1/tls.key"));
    runAsApp("kv put debug/value planted-value").ok();
    assertEquals(201, cluster.send(0, "PUT", "/v1/kv/debug/key", key).statusCode());
    // The reason is the only text of a client that the node logs.
    postAsApp("/v1/locks/debug:acquire", "{'ttl':'1h'}");
    run("locks release debug --force --reason=leaked:" + appToken).ok();

    Path file = folder.resolve("all.zip");
    runAsApp("debug " + file).failed(77);
    assertFalse(Files.exists(file));
    assertHas(run("debug " + file).ok(), "3 members");
    Map<String, String> files = unzip(file);
    for (String node : List.of("n1", "n2", "n3")) {
      assertEquals(node, Json.parse(files.get(node + "/status.json")).text("node"));
      assertHas(files.get(node + "/limits.json"), "quota_bytes");
      assertTrue(
          Scrape.of(node, 200, files.get(node + "/metrics.txt")).has("lockstep_raft_has_leader"));
      assertHas(files.get(node + "/settings.txt"), "^id=" + node + "\n");
      assertHas(files.get(node + "/log.txt"), node + " starts with the data");
      assertHas(files.get(node + "/log.txt"), node + " has the time zone rules 20");
      assertHas(files.get(node + "/threads.txt"), "\"apply\" .*\tat ");
    }
    assertHas(files.get("n1/log.txt"), "force-release lock=\"debug\" reason=\"leaked:");
    List<String> secrets = new ArrayList<>(key.lines().filter(line -> line.length() > 16).toList());
    secrets.addAll(List.of("planted-value", "planted-password", appToken.substring(26)));
    files.forEach(
        (name, text) -> secrets.forEach(secret -> assertFalse(text.contains(secret), name)));
  }

  @Test
  @Order(Integer.MAX_VALUE) // it leaves the cluster without a majority
  void withoutALeaderStaleReadsAndDebugSucceed() throws Exception {
    cluster.kill(1);
    cluster.kill(2);
    Await.until("n1 knows no leader", () -> run("status" + socket).status() == 69);
    for (String read :
        List.of(
            "locks",
            "elections show j",
            "lease list",
            "limits",
            "usage",
            "quota list",
            "user list",
            "user get app",
            "role list",
            "role get app",
            "token list app",
            "auth status")) {
      run(read + " --stale" + socket).ok();
    }
    for (String route : List.of("", socket)) {
      CliRun debug = run("debug " + folder.resolve("one.zip") + route);
      assertHas(debug.ok(), "1 member\\.");
      assertHas(debug.err(), "n2 is missing.*n3 is missing");
      Map<String, String> files = unzip(folder.resolve("one.zip"));
      assertHas(files.get("problems.txt"), "n2 is missing");
      assertHas(files.get("n1/threads.txt"), "\"apply\"");
    }
  }

  private static Map<String, String> unzip(Path file) throws IOException {
    Map<String, String> files = new TreeMap<>();
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        files.put(entry.getName(), new String(zip.readAllBytes(), UTF_8));
      }
    }
    return files;
  }
}
