package io.lockstep.system.server.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.BulkWrites;
import io.lockstep.system.harness.ClusterMembers;
import io.lockstep.system.harness.Figures;
import io.lockstep.system.harness.Folders;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two of three nodes run for a while without the third, and are then lost permanently. The data of
 * the third becomes a new cluster that begins above all revisions, ids and tokens of the old one.
 */
@InGroup(Group.FAULTS)
class RecoverIT {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final int SNAPSHOT_ENTRIES = 100;

  /** Enough writes for one snapshot. The next one comes long after the test. */
  private static final int WRITES = SNAPSHOT_ENTRIES + SNAPSHOT_ENTRIES / 2;

  private static final int KEYS = 50;
  private static final Pattern TAKEN =
      Pattern.compile("snapshot up to entry ([0-9]+), and ([0-9]+) entries after it");

  /**
   * Values that clients know when the cluster is lost.
   *
   * @param early the revision of a key in the survivor's snapshot
   * @param late the revision of a key that is only in the survivor's log
   * @param token the token of a lock that is still held
   * @param lease a lease that has not expired
   */
  private record Known(long early, long late, long token, String lease) {}

  @Test
  void oneOfThreeBecomesANewClusterWithHigherNumbers(@TempDir Path directory) throws Exception {
    Path place = Files.createDirectory(directory.resolve("new"));
    LocalCluster laidOut = LocalCluster.of(3, Files.createDirectory(directory.resolve("old")));
    laidOut.nodes.forEach(
        node -> node.argument("--snapshot-entries", Integer.toString(SNAPSHOT_ENTRIES)));
    Known known;
    IssuedNumbers old;
    try (LocalCluster cluster = laidOut) {
      cluster.startAll();
      TestNodeProcess survivor = cluster.nodes.getFirst();
      known = use(cluster);
      survivor.kill9();
      old = goOn(cluster);
      loseAllBut(survivor, cluster);
      survivor.start();
      answersNobody(survivor);
      recovers(survivor, place.resolve("n1"));
    }
    try (LocalCluster cluster = LocalCluster.started(1, place)) {
      TestNodeProcess first = cluster.nodes.getFirst();
      holds(first, known);
      letsNobodyGoOnWithWhatHeHeld(first, known, old);
      old.assertBelow(IssuedNumbers.drawAll(first));
      survivesTheNextLoss(cluster);
    }
  }

  /** Writes data that the survivor receives. */
  private static Known use(LocalCluster cluster) throws Exception {
    TestNodeProcess node = cluster.nodes.getLast();
    long early = Kv.at(node).write("early", "yes");
    BulkWrites.write(cluster.nodes, WRITES, KEYS, 16);
    TestNodeProcess survivor = cluster.nodes.getFirst();
    Awaitility.await("the survivor has a snapshot")
        .atMost(PATIENCE)
        .until(() -> Figures.of(survivor, "lockstep_snapshot_index") > 0);
    IssuedNumbers.draw(node);
    long late = Kv.at(node).write("late", "yes");
    String lease = ask(201, node, "POST", "/v1/leases", "{\"ttl\":\"60s\"}").text("id");
    ask(201, node, "PUT", "/v1/kv/here?lease=" + lease, "yes");
    String claim = "{\"ttl\":\"60s\",\"owner\":\"a\"}";
    long token = ask(200, node, "POST", "/v1/locks/held:acquire", claim).number("token");
    cluster.awaitEqualHashes();
    return new Known(early, late, token, lease);
  }

  private static Http.Answer ask(
      int status,
      TestNodeProcess node,
      String method,
      String path,
      String body,
      String... headers) {
    Http.Answer answer = Http.send(method, node.uri(path), body, PATIENCE, headers);
    assertEquals(status, answer.status(), answer::toString);
    return answer;
  }

  /** The other two nodes acknowledge more writes, which will be lost. */
  private static IssuedNumbers goOn(LocalCluster cluster) {
    TestNodeProcess node = cluster.leader();
    Kv.at(node).write("lost", "yes");
    Kv.at(node).write("late", "changed");
    return IssuedNumbers.drawAll(node);
  }

  private static void loseAllBut(TestNodeProcess survivor, LocalCluster cluster) throws Exception {
    for (TestNodeProcess lost : cluster.except(survivor)) {
      lost.kill9();
      Folders.delete(lost.data);
    }
  }

  private static void answersNobody(TestNodeProcess survivor) {
    Awaitility.await("it is there")
        .atMost(PATIENCE)
        .until(() -> Http.get(survivor.uri("/metrics"), PATIENCE).status() == 200);
    String[] soon = {"Request-Timeout", "1s"};
    Http.Answer write = ask(503, survivor, "PUT", "/v1/kv/early", "no", soon);
    assertTrue(write.notApplied(), write::toString);
    ask(503, survivor, "GET", "/v1/kv/early", "", soon);
  }

  /** Checks that recover refuses a running node and an existing directory, and then recovers. */
  private static void recovers(TestNodeProcess survivor, Path target) throws Exception {
    String running = recover(71, survivor, target);
    assertTrue(running.contains("another process"), running);
    assertTrue(Files.notExists(target), "nothing is made of it");
    survivor.kill9();
    String said = recover(0, survivor, target);
    MatchResult taken = TAKEN.matcher(said).results().findFirst().orElseThrow();
    assertNotEquals("0", taken.group(1), "a snapshot was read");
    assertNotEquals("0", taken.group(2), "and a log");
    assertTrue(said.matches("(?s).*sequences: [1-9]\\d* leaped, 0 waiting.*"), said);
    assertTrue(said.contains("a counter can repeat its values"), said);
    String occupied = recover(71, survivor, target);
    assertTrue(occupied.contains("is not empty"), occupied);
  }

  private static String recover(int status, TestNodeProcess survivor, Path target)
      throws Exception {
    String from = survivor.data.toString();
    return Launcher.run(status, "recover", from, "--id", survivor.id, "--data", target.toString());
  }

  private static void holds(TestNodeProcess node, Known known) {
    for (int key = 0; key < KEYS; key++) {
      String value = ask(200, node, "GET", "/v1/kv/bulk/" + key + "?raw", "").body();
      assertTrue(value.startsWith(WRITES - KEYS + key + "x"), value);
    }
    assertEquals("yes", Kv.at(node).get("early?raw").body());
    assertEquals("yes", Kv.at(node).get("late?raw").body());
    assertEquals(404, Kv.at(node).get("lost").status(), "nobody who is left had heard of it");
    assertEquals(known.early(), Kv.at(node).get("early").number("mod_revision"));
    Http.Answer stale = Kv.at(node).compareAndSet("late", known.late(), "no");
    assertEquals(412, stale.status(), "another change may have had that revision");
    assertEquals("yes", Kv.at(node).get("here?raw").body());
    ask(200, node, "POST", "/v1/leases/" + known.lease() + ":renew", "");
    ask(200, node, "DELETE", "/v1/leases/" + known.lease(), "");
    assertEquals(404, Kv.at(node).get("here").status(), "it went with its lease");
  }

  private static void letsNobodyGoOnWithWhatHeHeld(
      TestNodeProcess node, Known known, IssuedNumbers old) {
    String token = "{\"token\":" + known.token() + "}";
    Http.Answer renewed = ask(409, node, "POST", "/v1/locks/held:renew", token);
    assertEquals("grant-lost", renewed.text("code"));
    String guard = "held;token=" + known.token();
    ask(412, node, "PUT", "/v1/kv/guarded", "no", "If-Lock", guard);
    old.assertFencedOff(node);
    String claim = "{\"ttl\":\"60s\",\"owner\":\"b\"}";
    Http.Answer next = ask(200, node, "POST", "/v1/locks/held:acquire", claim);
    assertTrue(next.number("token") > old.revision(), next::toString);
    ask(412, node, "PUT", "/v1/kv/guarded", "no", "If-Lock", guard);
    ask(201, node, "PUT", "/v1/kv/guarded", "b", "If-Lock", "held;token=" + next.number("token"));
  }

  private static void survivesTheNextLoss(LocalCluster cluster) throws Exception {
    for (String id : List.of("n2", "n3")) {
      TestNodeProcess joiner = cluster.joiner(id).start();
      joiner.awaitReady(PATIENCE);
      cluster.nodes.add(joiner);
    }
    for (TestNodeProcess node : cluster.nodes) {
      ClusterMembers.awaitVoters(node, List.of("n1", "n2", "n3"));
    }
    TestNodeProcess first = cluster.nodes.removeFirst();
    first.kill9();
    TestNodeProcess next = cluster.leader();
    Kv.at(next).write("after", "yes");
    for (TestNodeProcess node : cluster.nodes) {
      assertEquals("yes", Kv.at(node).get("late?raw").body());
      assertEquals("b", Kv.at(node).get("guarded?raw").body());
    }
    cluster.awaitEqualHashes();
  }
}
