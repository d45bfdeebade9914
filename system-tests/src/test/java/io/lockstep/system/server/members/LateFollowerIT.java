package io.lockstep.system.server.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.peer.LinkProxy;
import io.lockstep.raft.peer.LinkProxy.Way;
import io.lockstep.system.faults.SteadyWrites;
import io.lockstep.system.harness.BulkWrites;
import io.lockstep.system.harness.ClusterMembers;
import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.Figures;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Pause;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Contract (Durability and availability), with snapshots: a new node joins under load over a bad
 * link, a stopped node returns late, and a node is killed repeatedly while it catches up. {@code
 * -Dstories.rate=1000 -Dstories.rounds=50} for the full length.
 */
@Execution(ExecutionMode.SAME_THREAD)
class LateFollowerIT {
  private static final int RATE = Integer.getInteger("stories.rate", 50);
  private static final int ROUNDS = Integer.getInteger("stories.rounds", 2);
  private static final int SNAPSHOT_ENTRIES = 200;

  /**
   * The most entries in a leader's log: those kept before a snapshot, plus those up to the next
   * one.
   */
  private static final int KEPT_ENTRIES = 3 * SNAPSHOT_ENTRIES;

  private static final int KEYS = 166;
  private static final int VALUE_BYTES = 24_576;
  private static final int SEGMENT_MEBIBYTES = 12;

  /**
   * History may use a quarter of the quota. A snapshot is due when the log since the last snapshot
   * is larger than the state.
   */
  private static final int QUOTA_MEBIBYTES = 16;

  /**
   * Bytes per second on the link. The transfer of the state, about 4 MiB, takes two to three
   * seconds.
   */
  private static final int NARROW = 3 << 20;

  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static FaultyCluster cluster;

  private final Random random = new Random(13);

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    cluster = FaultyCluster.of(3, directory, 13);
    cluster.prepareEach(node ->
        node.argument("--snapshot-entries", Integer.toString(SNAPSHOT_ENTRIES))
            .argument("--segment-mib", Integer.toString(SEGMENT_MEBIBYTES))
            .argument("--quota-mib", Integer.toString(QUOTA_MEBIBYTES)));
    cluster.start();
    write(KEPT_ENTRIES);
    writeUntilCompacted(cluster.nodes, 0);
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  /** Restarts all nodes, and waits until they are ready. */
  @BeforeEach
  void mend() throws IOException {
    cluster.healLinks();
    cluster.local.startAll();
  }

  /** Writes through the running nodes. */
  private static void write(int count) throws InterruptedException {
    List<TestNodeProcess> there = cluster.nodes.stream().filter(TestNodeProcess::alive).toList();
    BulkWrites.write(there, count, KEYS, VALUE_BYTES);
  }

  /** Writes until a node whose log ends at {@code index} needs a snapshot from any leader. */
  private static void writeUntilCompacted(List<TestNodeProcess> there, long index)
      throws InterruptedException {
    Instant latest = Instant.now().plus(PATIENCE);
    while (!there.stream().allMatch(node -> firstIndex(node) > index + 1)) {
      assertTrue(Instant.now().isBefore(latest), "the logs of " + there + " are not compacted");
      write(SNAPSHOT_ENTRIES);
    }
  }

  private static long firstIndex(TestNodeProcess node) {
    return Figures.of(node, "lockstep_raft_first_index");
  }

  private static long lastIndex() {
    return Figures.of(cluster.leader(), "lockstep_raft_last_index");
  }

  @InGroup(Group.FAULTS)
  @Test
  void aNewNodeJoinsUnderLoadAndNoWriteFails() throws Exception {
    TestNodeProcess joiner = cluster.joiner(cluster.newName());
    LinkProxy entrance = cluster.proxy(cluster.leader(), joiner);
    entrance.narrow(Way.TO_TARGET, NARROW);
    long notSent = Figures.sum(cluster.nodes, "lockstep_snapshot_not_sent_total");
    List<TestNodeProcess> there = List.copyOf(cluster.nodes);
    try (SteadyWrites writes = new SteadyWrites(RATE, () -> there)) {
      joiner.start();
      awaitHalfReceived(joiner);
      entrance.reset();
      joiner.awaitReady(PATIENCE);
      cluster.nodes.add(joiner);
      ClusterMembers.awaitVoters(joiner, cluster.nodes.stream().map(node -> node.id).toList());
      assertEquals(List.of(), writes.stop(), () -> "no write fails\n" + cluster.local.logs());
      writes.assertNothingLost(cluster.nodes);
    } finally {
      cluster.healLinks();
    }
    assertTrue(Figures.of(joiner, "lockstep_snapshot_installed_total") > 0, joiner::logTail);
    assertTrue(
        Figures.sum(there, "lockstep_snapshot_not_sent_total") > notSent,
        "the first snapshot was lost on the way");
    cluster.local.awaitEqualHashes();
    cluster.nodes.remove(joiner);
    ClusterMembers.remove(cluster.nodes, joiner.id);
    joiner.kill9();
  }

  /** Negative control: without a majority, writes fail, and the test detects it. */
  @Test
  void withoutAMajorityWritesFail() throws Exception {
    TestNodeProcess alone = cluster.leader();
    for (TestNodeProcess node : cluster.local.except(alone)) {
      node.kill9();
    }
    try (SteadyWrites writes = new SteadyWrites(RATE, () -> List.of(alone))) {
      Awaitility.await("a write fails")
          .atMost(PATIENCE)
          .until(() -> !writes.latestFailures().isEmpty());
      assertTrue(!writes.stop().isEmpty(), "stop() returns the failed write");
    }
  }

  /** Waits until part of a snapshot has arrived. */
  private static void awaitHalfReceived(TestNodeProcess node) {
    Awaitility.await("a snapshot is on its way")
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(10))
        .until(() -> new File(node.data.toFile(), "snapshots/receiving.new").length() > 1 << 20);
  }

  @InGroup(Group.FAULTS)
  @Test
  void aLateNodeGetsASnapshotAndLogsStayBounded() throws Exception {
    TestNodeProcess away = cluster.some(1, cluster.local.except(cluster.leader())).getFirst();
    away.kill9();
    long mayHave = lastIndex();
    int missed = 5 * KEPT_ENTRIES;
    write(missed);
    writeUntilCompacted(cluster.local.except(away), mayHave);
    TestNodeProcess leader = cluster.leader();
    File log = new File(leader.data.toFile(), "log");
    // Allow three more segments: the current one, the one in preparation, and a partly needed one.
    int bound = segments(KEPT_ENTRIES) + 3;
    assertTrue(2 * segments(KEPT_ENTRIES + missed) > 3 * bound, "else this shows nothing");
    Awaitility.await("what is behind the snapshot goes")
        .atMost(PATIENCE)
        .until(() -> Objects.requireNonNull(log.list()).length <= bound);
    away.start().awaitReady(PATIENCE);
    assertTrue(Figures.of(away, "lockstep_snapshot_installed_total") > 0, away::logTail);
    cluster.local.awaitEqualHashes();
    startsFromItsSnapshot(away);
  }

  /** Checks that the next start applies only the entries after the snapshot. */
  private static void startsFromItsSnapshot(TestNodeProcess node) throws Exception {
    long snapshot = Figures.of(node, "lockstep_snapshot_index");
    node.kill9();
    node.start().awaitReady(PATIENCE);
    // Read the counter first, because the node may apply another entry between the two reads.
    long replayed = Figures.of(node, "lockstep_apply_entries_total");
    long index = Http.get(node.uri("/v1/cluster"), PATIENCE).number("applied_index");
    assertTrue(snapshot > 0, "it has one");
    assertTrue(replayed <= index - snapshot, () -> replayed + " were replayed, from " + snapshot);
    cluster.local.awaitEqualHashes();
  }

  private static int segments(int writes) {
    return 1 + (int) ((long) writes * VALUE_BYTES / (SEGMENT_MEBIBYTES << 20));
  }

  @InGroup(Group.FAULTS)
  @Test
  void aNodeKilledWhileItCatchesUpStartsAgain() throws Exception {
    TestNodeProcess victim = cluster.some(1, cluster.local.except(cluster.leader())).getFirst();
    Path snapshots = victim.data.resolve("snapshots");
    int unfinished = 0;
    boolean behind = false;
    for (int round = 0; round < ROUNDS; round++) {
      if (!behind) {
        victim.kill9();
        long mayHave = lastIndex();
        write(KEPT_ENTRIES);
        writeUntilCompacted(cluster.local.except(victim), mayHave);
      }
      cluster
          .local
          .except(victim)
          .forEach(from -> cluster.proxy(from, victim).narrow(Way.TO_TARGET, NARROW));
      List<String> had = whole(snapshots);
      victim.start();
      awaitBegun(snapshots, victim);
      Pause.ofMillis(random.nextInt(2_500));
      assertTrue(victim.alive(), () -> "it starts on what it finds\n" + victim.logTail());
      victim.kill9();
      // Check the disk: the node may have installed a snapshot between its last response and the
      // kill.
      behind = whole(snapshots).equals(had);
      unfinished += unfinished(snapshots) ? 1 : 0;
      cluster.healLinks();
    }
    assertTrue(unfinished > 0, "some kill came in the middle, else this shows nothing");
    victim.start().awaitReady(PATIENCE);
    cluster.local.awaitEqualHashes();
  }

  private static void awaitBegun(Path snapshots, TestNodeProcess node) {
    Awaitility.await("a snapshot comes in at " + node.id)
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(5))
        .until(() -> unfinished(snapshots));
  }

  private static boolean unfinished(Path snapshots) {
    String[] names = snapshots.toFile().list();
    return names != null
        && Stream.of(names)
            .anyMatch(name -> name.equals("receiving.new") || name.endsWith(".received.new"));
  }

  /** Lists the complete snapshots. If the list is unchanged, no snapshot was installed. */
  private static List<String> whole(Path snapshots) {
    String[] names = snapshots.toFile().list();
    return names == null
        ? List.of()
        : Stream.of(names).filter(name -> name.endsWith(".snapshot")).sorted().toList();
  }
}
