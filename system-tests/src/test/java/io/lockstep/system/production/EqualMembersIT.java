package io.lockstep.system.production;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.grpc.Status;
import io.lockstep.system.harness.Figures;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Pause;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.Report;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three equal members whose heaps have no room for two states, beside steady overwrites. The
 * properties are those of {@link SickMemberIT}, and {@code sick.heap} sets the heap in MiB.
 */
@Isolated
class EqualMembersIT {
  private static final int HEAP_MIB = Integer.getInteger("sick.heap", 256);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(3);

  /** Longer than the time after which a holder without renewals is in doubt. */
  private static final Duration LENGTH = Duration.ofSeconds(15);

  private static final int SEGMENTS_MAX = 16;
  private static final String BEHIND = "this node has fallen behind the leader";

  private static TestBed bed;
  private static LargeState state;
  private static String timing = "lan";

  /** The order needs one restart for another timing. */
  enum Cell {
    SLOW_LEADER("lan", 35),
    ALL_SLOW("lan", 35),
    READERS_AT_HUNG_FOLLOWER("lan", 0),
    SLOW_LEADER_ON_WAN("wan", 150),
    SLOW_FOLLOWER_BESIDE_STOPPED_ONE("wan", 150);

    final String timing;
    final long fsyncMillis;

    Cell(String timing, long fsyncMillis) {
      this.timing = timing;
      this.fsyncMillis = fsyncMillis;
    }
  }

  private final Report report = new Report("equal members");
  private final Map<TestNodeProcess, Integer> earlierSnapshots = new HashMap<>();

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    bed = new TestBed(SickMemberBed.settings(), folder, EqualMembersIT::prepare);
    bed.links.removeLimits();
    StoredData.clear(bed);
    state = new LargeState(bed);
    state.fill(HEAP_MIB * (1L << 20) / 2);
  }

  /** With the default size, a slow machine would never write enough for all segments. */
  private static void prepare(TestNodeProcess node) {
    LargeState.setHeap(node, HEAP_MIB);
    node.environment("LOCKSTEP_SEGMENT_MIB", "32");
  }

  @AfterAll
  static void stop() {
    if (bed != null) {
      bed.close();
    }
  }

  static Stream<Cell> cells() {
    return Stream.of(Cell.values())
        .filter(cell -> cell.name().matches(System.getProperty("sick.cells", ".*")));
  }

  @ParameterizedTest
  @MethodSource("cells")
  void holdersAndWritersAtTheLeaderDoNotNotice(Cell cell) throws Exception {
    runWithTiming(cell.timing);
    TestNodeProcess leader = bed.cluster.leader();
    try (Holders holders = new Holders(bed, cell.name());
        Probes probes = new Probes(bed.application, state, report)) {
      for (Protocol protocol : Protocol.values()) {
        holders.add(protocol, Endpoint.of(leader));
      }
      probes.start(List.of(leader));
      long begin = System.nanoTime();
      disturb(cell, leader, probes);
      probes.judge(begin, PAUSE_MAX);
      bed.disks.set(bed.settings.disk());
      holders.judge(Set.of(), report);
      report.note(Duration.ofNanos(System.nanoTime() - begin).toSeconds() + " s in all");
    } finally {
      bed.disks.set(bed.settings.disk());
    }
    System.out.println(cell + ", " + report);
    for (TestNodeProcess node : bed.cluster.nodes) {
      assertTrue(node.alive(), () -> node.id + " has died:\n" + node.logTail());
    }
    bed.cluster.local.awaitEqualHashes();
    assertTrue(report.held(), report::toString);
  }

  private static void runWithTiming(String wanted) throws Exception {
    if (!wanted.equals(timing)) {
      timing = wanted;
      for (TestNodeProcess node : bed.cluster.nodes) {
        node.environment("LOCKSTEP_TIMING", wanted).kill9();
      }
    }
    bed.cluster.local.startAll();
  }

  private void disturb(Cell cell, TestNodeProcess leader, Probes probes) throws Exception {
    Duration fsync = Duration.ofMillis(cell.fsyncMillis);
    List<TestNodeProcess> followers = bed.cluster.local.except(leader);
    for (TestNodeProcess node : bed.cluster.nodes) {
      earlierSnapshots.put(node, LargeState.snapshotTimes(node).size());
    }
    switch (cell) {
      case SLOW_LEADER, SLOW_LEADER_ON_WAN -> {
        bed.disks.set(leader, fsync);
        awaitSlowSnapshot(leader, fsync, probes);
      }
      case ALL_SLOW -> {
        bed.disks.set(fsync);
        for (TestNodeProcess node : bed.cluster.nodes) {
          awaitSlowSnapshot(node, fsync, probes);
        }
      }
      case READERS_AT_HUNG_FOLLOWER -> readAtHungFollower(followers.getFirst());
      case SLOW_FOLLOWER_BESIDE_STOPPED_ONE ->
          stopBesideSlowFollower(followers.getLast(), followers.getFirst(), fsync, probes);
    }
  }

  /** Waits until a snapshot of this cell has taken at least one fsync for each MiB of values. */
  private void awaitSlowSnapshot(TestNodeProcess node, Duration fsync, Probes probes)
      throws IOException {
    Duration least = fsync.multipliedBy(state.bytes() >> 20);
    probes.await(
        "a snapshot of %s that takes %s".formatted(node.id, least),
        () -> longestSnapshot(node).compareTo(least) >= 0);
    report.note(
        "%s: a snapshot took %d ms; since its start it gave up %d, and held writes for %.1f s"
            .formatted(
                node.id,
                longestSnapshot(node).toMillis(),
                Figures.of(node, "lockstep_snapshot_failed_total"),
                Figures.scrape(node).value("lockstep_writes_held_seconds_total")));
  }

  private Duration longestSnapshot(TestNodeProcess node) throws IOException {
    return LargeState.snapshotTimes(node).stream()
        .skip(earlierSnapshots.getOrDefault(node, 0))
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  /** The majority needs the slow follower when its heap and its log are at their fullest. */
  private void stopBesideSlowFollower(
      TestNodeProcess stopped, TestNodeProcess slow, Duration fsync, Probes probes)
      throws Exception {
    bed.disks.set(slow, fsync);
    probes.await(
        "a log with all its segments",
        () -> Figures.of(slow, "lockstep_log_segments") >= SEGMENTS_MAX);
    probes.awaitOverwriteDuringSnapshot(slow);
    stopped.signal("TERM");
    stopped.awaitExit(TestBed.BOUND);
    Pause.of(LENGTH);
    awaitSlowSnapshot(slow, fsync, probes);
    stopped.start();
  }

  private void readAtHungFollower(TestNodeProcess follower) throws Exception {
    Endpoint at = Endpoint.of(follower);
    HttpStore http = bed.application.http(at, HttpStore.DEFAULT_DEADLINE);
    ZooKeeper zookeeper = bed.application.zookeeper(at);
    try (Client etcd = bed.application.jetcd(at)) {
      bed.disks.hang(follower);
      Program.until("a state that is 8 s old", () -> stalenessMillis(follower) > 8_000);

      Http.Answer answer = http.send("GET", "app/stored-0", new byte[0]);
      assertTrue(answer.status() == 503 && answer.body().contains(BEHIND), answer::toString);
      ByteSequence key = ByteSequence.from("app/stored-0", UTF_8);
      Status status =
          Status.fromThrowable(
              assertThrows(ExecutionException.class, () -> etcd.getKVClient().get(key).get()));
      assertTrue(
          status.getCode() == Status.Code.UNAVAILABLE && status.toString().contains(BEHIND),
          status::toString);
      assertThrows(
          KeeperException.ConnectionLossException.class, () -> zookeeper.exists("/app", false));
      Program.until("the reason in the log", () -> follower.logText().contains(BEHIND));

      bed.disks.set(bed.settings.disk());
      Program.until("a read after the repair", () -> http.get("stored-0") == Outcome.DONE);
    } finally {
      http.close();
      zookeeper.close();
    }
  }

  private static long stalenessMillis(TestNodeProcess node) {
    return Http.get(node.uri("/v1/cluster"), TestBed.BOUND)
        .json()
        .path("members")
        .valueStream()
        .filter(member -> member.path("id").asText().equals(node.id))
        .mapToLong(member -> member.path("staleness_ms").asLong())
        .sum();
  }
}
