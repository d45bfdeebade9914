package io.lockstep.system.clients.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Json;
import io.lockstep.client.internal.Request;
import io.lockstep.client.internal.ResponseStream;
import io.lockstep.junit.LockstepNode;
import io.lockstep.system.harness.EtcdServer;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Imports from a real etcd. The tests share both servers, and each has its own prefix. */
class ImportEtcdIT {
  @TempDir static Path folder;
  private static EtcdServer server;
  private static LockstepNode node;
  private static GatewayClient etcd;
  private static GatewayClient lockstep;

  @BeforeAll
  static void start() throws Exception {
    server = new EtcdServer(folder);
    node = LockstepNode.start();
    etcd = new GatewayClient(server.url());
    lockstep = new GatewayClient(node.endpoint());
  }

  @AfterAll
  static void stop() throws Exception {
    for (AutoCloseable started : new AutoCloseable[] {etcd, lockstep, node, server}) {
      if (started != null) {
        started.close();
      }
    }
  }

  @Test
  void wholeStoreIsCopiedAboveEtcdsRevision() {
    etcd.call("kv/put", Json.object().put("key", new byte[] {0}).put("value", new byte[] {-1, 0}));
    etcd.put("all/empty", "", 0);
    etcd.put("all/leased", "x", etcd.grant(-71, 600));
    etcd.grant(72, 700);

    Json result = run("--no-follow", "--replace", "-o", "json").json();

    assertEquals(etcd.contents(""), lockstep.contents(""));
    assertEquals(etcd.keys("").size(), result.number("keys"));
    assertEquals(600, lockstep.grantedTtl(-71));
    assertEquals(700, lockstep.grantedTtl(72));
    long last = etcd.revision();
    assertEquals(last, result.number("etcd_revision"));
    assertEquals(lockstep.revision(), result.number("revision"));
    for (Json key : lockstep.keys("")) {
      assertTrue(Long.parseLong(key.text("create_revision")) > last, key::toString);
    }
  }

  @Test
  void manyKeysAreWrittenAndDeletedInFewTransactions() {
    run("--no-follow", "--prefix", "many/").ok();
    long before = lockstep.revision();
    for (int i = 0; i < 3; i++) {
      etcd.putAll(IntStream.range(0, 100).mapToObj(("many/" + i + "/%d")::formatted).toList());
    }

    run("--no-follow", "--prefix", "many/").ok();
    assertEquals(etcd.contents("many/"), lockstep.contents("many/"));
    etcd.delete("many/");
    run("--no-follow", "--prefix", "many/", "--replace").ok();

    assertEquals(List.of(), lockstep.keys("many/"));
    long revisions = lockstep.revision() - before;
    assertTrue(revisions < 20, revisions + " revisions for 600 changes");
  }

  @InGroup(Group.ETCD)
  @Test
  void largeValuesAfterSmallOnesAreCopied() {
    etcd.putAll(IntStream.range(0, 16).mapToObj("large/a%d"::formatted).toList());
    for (int i = 0; i < 9; i++) {
      etcd.put("large/b" + i, "x".repeat(1_500_000 + i), 0);
    }

    run("--no-follow", "--prefix", "large/").ok();

    assertTrue(etcd.contents("large/").equals(lockstep.contents("large/")));
    etcd.delete("large/");
    lockstep.delete("large/");
  }

  @Test
  void existingKeysAreRefusedUnlessReplacedAndThenOnlyDifferencesAreWritten() {
    etcd.putAll(List.of("again/changed", "again/deleted", "again/same"));
    etcd.put("again/leased", "x", etcd.grant(81, 600));
    lockstep.put("again0", "outside", 0);
    run("--no-follow", "--prefix", "again/").ok();
    String untouched = lockstep.keys("again/same").toString();
    etcd.put("again/changed", "new", 0);
    etcd.put("again/added", "new", 0);
    etcd.delete("again/deleted");
    long before = lockstep.revision();

    String refusal = run("--no-follow", "--prefix", "again/").failed(1);
    assertTrue(refusal.contains("already has 4 keys") && refusal.contains("--replace"), refusal);
    assertEquals(before, lockstep.revision());
    run("--no-follow", "--prefix", "again/", "--replace").ok();

    assertEquals(etcd.contents("again/"), lockstep.contents("again/"));
    assertEquals(untouched, lockstep.keys("again/same").toString());
    assertEquals(1, lockstep.keys("again0").size());
  }

  @Test
  void contendersOfALockKeepTheirOrder() {
    for (long lease : new long[] {0xc3, 0xc1, 0xc2}) {
      etcd.put("lock/" + Long.toHexString(lease), "", etcd.grant(lease, 600));
    }
    run("--no-follow", "--prefix", "lock/").ok();
    assertEquals(List.of("lock/c3", "lock/c1", "lock/c2"), lockstep.namesByCreation("lock/"));

    etcd.delete("lock/c3");
    etcd.put("lock/c3", "", 0xc3);
    run("--no-follow", "--prefix", "lock/", "--replace").ok();
    assertEquals(List.of("lock/c1", "lock/c2", "lock/c3"), lockstep.namesByCreation("lock/"));
  }

  @Test
  void changesAreFollowedAndLeasesRenewedUntilTheSignal() throws Exception {
    etcd.putAll(List.of("follow/changed", "follow/deleted"));
    etcd.put("follow/revoked", "x", etcd.grant(91, 600));
    List<String> command =
        new ArrayList<>(List.of(Job.HOME.resolve("bin/lockstep-cli").toString()));
    command.addAll(List.of("import-etcd", server.url(), "--prefix=follow/", "--timeout=1m"));
    try (Job job = new Job(folder, Map.of("LOCKSTEP_ENDPOINTS", node.endpoint()), command)) {
      job.awaitOutput("copied 3 keys and 1 lease, and following");
      etcd.put("follow/changed", "new", 0);
      etcd.delete("follow/deleted");
      etcd.call("lease/revoke", Json.object().put("ID", 91));
      etcd.put("follow/leased", "x", etcd.grant(92, 8));
      awaitEqual("follow/", 92);
      long[] lowest = {Long.MAX_VALUE};
      Job.until(
          "the remaining time of the copy rises",
          () -> {
            etcd.renew(92);
            long remaining = lockstep.remainingTtl(92);
            lowest[0] = Math.min(lowest[0], remaining);
            return remaining > lowest[0];
          });
      etcd.call("lease/revoke", Json.object().put("ID", 92));

      // etcd compacts changes that the import has not seen, while the watch is disconnected.
      job.signal("STOP");
      server.restart();
      etcd.put("follow/missed", "1", 0);
      etcd.put("follow/missed", "2", 0);
      etcd.call("kv/compaction", Json.object().put("revision", etcd.revision()));
      job.signal("CONT");
      awaitEqual("follow/", 0);
      etcd.put("follow/last", "x", 0);
      job.signal("INT");

      job.assertStatus(0);
      assertTrue(job.output().contains("Lockstep has the 3 keys and 0 leases"), job.output());
    }
    assertEquals(etcd.contents("follow/"), lockstep.contents("follow/"));
    assertEquals(0, lockstep.grantedTtl(91));
  }

  private static void awaitEqual(String prefix, long leaseToRenew) {
    Job.until(
        "Lockstep has etcd's keys",
        () -> {
          etcd.renew(leaseToRenew);
          return etcd.contents(prefix).equals(lockstep.contents(prefix));
        });
  }

  @Test
  void longestKeysAndALeaseOfAYearAreCopied() {
    String start = "long/" + "k".repeat(8_184);
    etcd.putAll(IntStream.range(100, 180).mapToObj(i -> start + i).toList());
    etcd.put("long/lease", "x", etcd.grant(0xa2, 31_536_000));

    run("--no-follow", "--prefix", "long/").ok();

    assertTrue(etcd.contents("long/").equals(lockstep.contents("long/")));
    for (var side : List.of(etcd, lockstep)) {
      side.delete("long/");
      side.call("lease/revoke", Json.object().put("ID", 0xa2));
    }
  }

  @Test
  void keyOrLeaseBeyondALimitIsNamed() {
    etcd.putAll(List.of("limit/key/a", "limit/key/" + "k".repeat(8_192)));
    etcd.put("limit/lease", "x", etcd.grant(0xa1, 40_000_000));
    try {
      String key = run("--no-follow", "--prefix", "limit/key/").failed(1);
      assertTrue(key.contains("has 8202, for the key 'limit/key/kkk"), key);
      String lease = run("--no-follow", "--prefix", "limit/lease").failed(1);
      assertTrue(lease.contains("lease a1 has a TTL of 40000000 s"), lease);
    } finally {
      etcd.delete("limit/");
      etcd.call("lease/revoke", Json.object().put("ID", 0xa1));
    }
  }

  @Test
  void wrongEndpointsAreExplained() {
    String self = CliRun.of(node.endpoint(), "import-etcd", node.endpoint(), "--replace").failed(2);
    assertTrue(self.contains("the same cluster"), self);
    String peer = CliRun.of(node.endpoint(), "import-etcd", server.peerUrl()).failed(69);
    assertTrue(peer.contains("does not serve the JSON gateway"), peer);
  }

  @Test
  void raiseOfTheRevisionKeepsOpenWatches() throws Exception {
    try (ResponseStream watch = lockstep.api().open(Request.get("/v1/watch/raised"))) {
      assertWatchSees(watch, "first-value");
      long raised = lockstep.revision() + 1_000;
      Json body = Json.object().put("at_least", raised);
      Request raise = Request.post("/v1/cluster/revision").body(body);
      Json answer = lockstep.api().call(raise.retry(Request.Retry.REPEATABLE)).json();
      assertEquals(raised, answer.number("revision"));
      assertWatchSees(watch, "second-value");
    }
  }

  private void assertWatchSees(ResponseStream watch, String value) throws Exception {
    lockstep.put("raised", value, 0);
    StringBuilder text = new StringBuilder();
    while (text.indexOf(value) < 0) {
      byte[] bytes = watch.read(Duration.ofMinutes(1));
      assertNotNull(bytes, text::toString);
      text.append(new String(bytes, UTF_8));
    }
  }

  @InGroup(Group.ETCD)
  @Test
  void certificatesAndPasswordOfEtcdAreUsed(@TempDir Path files) throws Exception {
    try (EtcdServer secure = EtcdServer.withTls(files);
        GatewayClient plain = new GatewayClient(secure.url())) {
      plain.put("secure/a", "1", plain.grant(0xb1, 600));
      plain.call("auth/user/add", Json.object().put("name", "root").put("password", " pä ss"));
      plain.call("auth/role/add", Json.object().put("name", "root"));
      plain.call("auth/user/grant", Json.object().put("user", "root").put("role", "root"));
      plain.call("auth/enable", Json.object());
      Path right = Files.writeString(files.resolve("right"), "\uFEFF pä ss\r\n");
      Path wrong = Files.writeString(files.resolve("wrong"), "guess");

      String anonymous = runSecure(secure, files, "rsa").failed(77);
      assertTrue(anonymous.contains("etcd: kv/range failed"), anonymous);
      String refusal =
          runSecure(secure, files, "ec", "--etcd-user=root", "--etcd-password-file=" + wrong)
              .failed(77);
      assertTrue(refusal.contains("authentication failed"), refusal);
      assertFalse(refusal.contains("guess"), refusal);
      runSecure(secure, files, "ec", "--etcd-user=root", "--etcd-password-file=" + right).ok();

      assertEquals(List.of("secure/a"), lockstep.namesByCreation("secure/"));
    }
  }

  private static CliRun runSecure(EtcdServer secure, Path files, String client, String... options) {
    List<String> words = new ArrayList<>(List.of("import-etcd", secure.tlsUrl(), "--no-follow"));
    words.add("--prefix=secure/");
    words.add("--etcd-cacert=" + files.resolve("ca.crt"));
    words.add("--etcd-cert=" + files.resolve(client + ".crt"));
    words.add("--etcd-key=" + files.resolve(client + ".key"));
    words.addAll(List.of(options));
    return CliRun.of(node.endpoint(), words.toArray(String[]::new));
  }

  private static CliRun run(String... options) {
    List<String> words = new ArrayList<>(List.of("import-etcd", server.url(), "--timeout=1m"));
    words.addAll(List.of(options));
    return CliRun.of(node.endpoint(), words.toArray(String[]::new));
  }
}
