package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Level;
import io.lockstep.system.faults.FaultClients;
import io.lockstep.system.harness.BulkWrites;
import io.lockstep.system.harness.ClusterMembers;
import io.lockstep.system.harness.Figures;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.HttpLockHolder;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.Recurring;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;

/**
 * Three members under load, each of which runs the last release or this version. Clients write,
 * count, wait for locks, repeat requests and watch; one holds a lease all the time.
 */
final class MixedCluster implements AutoCloseable {
  private static final int SNAPSHOT_ENTRIES = 400;

  /**
   * More entries than a leader's log holds: those kept before a snapshot, plus those up to the next
   * one.
   */
  private static final int WRITES_MISSED = 3 * SNAPSHOT_ENTRIES + 100;

  private static final Duration PATIENCE = Duration.ofMinutes(4);
  private static final Duration ANSWER = Duration.ofSeconds(10);
  private static final int ANSWERS = 50;

  final LocalCluster local;
  private final FaultClients clients;
  private final HttpLockHolder holder;
  private final Recurring renewals;
  private int uses;

  private MixedCluster(LocalCluster local) throws IOException {
    this.local = local;
    for (TestNodeProcess node : local.nodes) {
      node.argument("--snapshot-entries", Integer.toString(SNAPSHOT_ENTRIES));
      SixthLevelState.serveOn(TeamTree.serveOn(node)).release(Release.LAST).start();
    }
    local.nodes.forEach(node -> node.awaitReady(PATIENCE));
    clients = new FaultClients(() -> local.nodes, "upgrade", 1);
    holder = HttpLockHolder.of(local.leader(), "held-all-the-time", "holder", "60s");
    renewals =
        Recurring.start(
            "renewals",
            turn -> {
              for (TestNodeProcess node : local.nodes) {
                holder.renew(node);
                turn.pause(200);
              }
            });
  }

  /** Starts three members of the last release. */
  static MixedCluster of(Path directory) throws IOException {
    LocalCluster local = LocalCluster.of(3, directory);
    try {
      return new MixedCluster(local);
    } catch (IOException | RuntimeException | Error failed) {
      local.close();
      throw failed;
    }
  }

  /** Stops a member, and starts the other version with its data. */
  void replace(TestNodeProcess node, boolean byRelease) throws Exception {
    stop(node);
    start(node, byRelease);
  }

  /** Like {@link #replace}, but the member then needs a snapshot from the leader. */
  void replaceWithSnapshot(TestNodeProcess node, boolean byRelease) throws Exception {
    stop(node);
    List<TestNodeProcess> others = local.except(node);
    long missed = Figures.of(others.getFirst(), "lockstep_raft_last_index") + SNAPSHOT_ENTRIES;
    BulkWrites.write(others, WRITES_MISSED, 50, 100);
    // A state above 4 MiB has its next snapshot only after up to 20 times as many entries.
    for (int round = 0; round < 100 && anyLogHas(others, missed); round++) {
      BulkWrites.write(others, SNAPSHOT_ENTRIES, 50, 100);
    }
    start(node, byRelease);
    assertEquals(1, Figures.of(node, "lockstep_snapshot_installed_total"), local::logs);
  }

  private static boolean anyLogHas(List<TestNodeProcess> nodes, long index) {
    return nodes.stream().anyMatch(node -> Figures.of(node, "lockstep_raft_first_index") <= index);
  }

  private static void stop(TestNodeProcess node) throws Exception {
    node.signal("TERM");
    assertEquals(143, node.awaitExit(PATIENCE), node::logTail);
  }

  private void start(TestNodeProcess node, boolean byRelease) throws Exception {
    node.release(byRelease ? Release.LAST : null).start().awaitReady(PATIENCE);
    clients.awaitAnswered(ANSWERS);
    awaitAgreement();
  }

  /** Starts a joining node, and waits until it is a member. */
  TestNodeProcess join(String id, boolean ofRelease, String... arguments) throws Exception {
    TestNodeProcess joiner = local.joiner(id);
    for (int i = 0; i < arguments.length; i += 2) {
      joiner.argument(arguments[i], arguments[i + 1]);
    }
    joiner.release(ofRelease ? Release.LAST : null).start().awaitReady(PATIENCE);
    local.nodes.add(joiner);
    clients.awaitAnswered(ANSWERS);
    return joiner;
  }

  /** Removes a member, and stops its process. */
  void leave(String id) throws InterruptedException {
    TestNodeProcess leaving =
        local.nodes.stream().filter(node -> node.id.equals(id)).findFirst().orElseThrow();
    local.nodes.remove(leaving);
    ClusterMembers.remove(local.nodes, id);
    leaving.kill9();
  }

  /** Waits until the members have compared their states at a new log entry. */
  private void awaitAgreement() {
    long from = page(local.leader()).number("applied_index");
    Awaitility.await("members compare their states\n" + local.logs())
        .atMost(PATIENCE)
        .until(() -> local.nodes.stream().allMatch(node -> agrees(page(node), from)));
  }

  private static boolean agrees(Http.Answer page, long from) {
    String agreement = page.textOr("agreement", "");
    assertTrue(agreement.isEmpty() || agreement.equals("agreed"), page::body);
    return page.numberOr("compared_index", -1) > from;
  }

  private static Http.Answer page(TestNodeProcess node) {
    return Http.get(node.uri("/v1/cluster"), ANSWER);
  }

  /** Sends every kind of request through {@code follower} to {@code leader}. */
  void use(TestNodeProcess follower, TestNodeProcess leader) {
    lead(leader);
    EveryState.write(follower.clientPort, "use" + ++uses + "-");
    new SwitchingClient(follower, leader, "switch" + uses).use();
  }

  void lead(TestNodeProcess leader) {
    Awaitility.await(leader.id + " leads\n" + local.logs())
        .atMost(PATIENCE)
        .until(() -> {
          String to = "{\"to\":\"" + leader.id + "\"}";
          Http.send("POST", leader.uri("/v1/cluster:transfer-leadership"), to, ANSWER);
          return local.nodes.stream()
              .allMatch(node -> page(node).textOr("leader", "").equals(leader.id));
        });
  }

  /** Waits until all members have reported that they support the newest level. */
  void awaitRaisePossible() {
    Awaitility.await("all members know the newest level")
        .atMost(PATIENCE)
        .until(() -> page(local.leader()).numberOr("level_possible", -1) == Level.NEWEST);
  }

  /** Raises the level to the newest one. */
  void raiseLevel() {
    awaitRaisePossible();
    TestNodeProcess leader = local.leader();
    Http.Answer raised = Http.send("POST", leader.uri("/v1/cluster:upgrade"), "", PATIENCE);
    assertEquals(Level.NEWEST, raised.number("level"), raised::toString);
    clients.awaitAnswered(ANSWERS);
    awaitAgreement();
  }

  /** The release exits and names the level. This version then starts on the same data. */
  void assertReleaseDoesNotStartOn(TestNodeProcess node) throws Exception {
    stop(node);
    int status = node.release(Release.LAST).start().awaitExit(PATIENCE);
    assertNotEquals(0, status, node::logTail);
    assertTrue(node.logTail().contains("data is at level " + Level.NEWEST), node::logTail);
    start(node, false);
  }

  /** Stops the load. Fails if a response was not allowed by the contract. */
  void check() throws Exception {
    clients.stop();
    renewals.end();
    Http.Answer write = holder.write(local.leader(), "by-the-holder", "x");
    assertEquals(201, write.status(), write::toString);
    local.awaitEqualHashes();
    clients.history.check();
  }

  @Override
  public void close() {
    clients.close();
    local.close();
  }
}
