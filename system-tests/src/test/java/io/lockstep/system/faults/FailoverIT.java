package io.lockstep.system.faults;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.RaftOptions;
import io.lockstep.system.harness.Elections;
import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.harness.links.HostLinks;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Measures how long writers wait for a new leader, at a steady 200 writes/s. After {@code kill -9}
 * of the leader, its peers see refused connections. After SIGSTOP, they can only time out.
 *
 * <p>{@code -Dfailover.trials=20} runs more trials than the default; the gaps are printed. {@code
 * -Dfailover.hosts=true} gives each node its own host, with TLS, in all tests.
 */
@Isolated("gaps are measured")
@InGroup(Group.SERVER)
class FailoverIT {
  private static final int TRIALS = Integer.getInteger("failover.trials", 3);
  private static final boolean ON_HOSTS = Boolean.getBoolean("failover.hosts");

  /** Each waiting write opens a connection. More TLS handshakes would overload this JVM. */
  private static final int TLS_WRITES_PER_SECOND = 40;

  private static final int WRITES_PER_SECOND = ON_HOSTS ? TLS_WRITES_PER_SECOND : 200;

  /** If peers ignored refused connections, each gap would be at least this long. */
  private static final Duration ELECTION_TIMEOUT_MIN = Duration.ofMillis(500);

  /**
   * Contract (Durability and availability): after a pause or a partition, writes resume within two
   * election timeouts of at most 1 s. On a busy machine, a few may take up to twice as long.
   */
  private static final Duration TWO_TIMEOUTS = Duration.ofSeconds(2);

  private static LocalCluster cluster;
  private static @Nullable FaultyCluster onHosts;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    if (ON_HOSTS) {
      onHosts = FaultyCluster.onHosts(3, directory, 1);
      onHosts.start();
      cluster = onHosts.local;
    } else {
      cluster = LocalCluster.started(3, directory);
    }
  }

  @AfterAll
  static void stop() {
    if (onHosts != null) {
      onHosts.close();
    } else if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void aKilledLeaderIsReplacedWithoutWaitingForATimeout() throws Exception {
    List<Duration> gaps =
        measure(
            cluster,
            WRITES_PER_SECOND,
            leader -> {
              leader.kill9();
              return leader::start;
            });
    report("kill -9", WRITES_PER_SECOND, gaps);
    Duration median = gaps.get(gaps.size() / 2);
    assertTrue(median.compareTo(ELECTION_TIMEOUT_MIN) < 0, () -> "" + gaps);
  }

  @Test
  void aStoppedLeaderIsReplacedAfterATimeout() throws Exception {
    List<Duration> gaps =
        measure(
            cluster,
            WRITES_PER_SECOND,
            leader -> {
              leader.signal("STOP");
              return () -> leader.signal("CONT");
            });
    report("SIGSTOP", WRITES_PER_SECOND, gaps);
    Duration median = gaps.get(gaps.size() / 2);
    assertTrue(median.compareTo(TWO_TIMEOUTS) < 0, () -> "" + gaps);
    assertTrue(gaps.getLast().compareTo(TWO_TIMEOUTS.multipliedBy(2)) < 0, () -> "" + gaps);
  }

  @InGroup(Group.FAULTS)
  @Test
  void aDisconnectedLeaderIsReplacedAfterATimeout(@TempDir Path directory) throws Exception {
    try (FaultyCluster own = FaultyCluster.onHosts(3, directory, 1)) {
      own.start();
      HostLinks hosts = own.hosts();
      List<Duration> gaps =
          measure(
              own.local,
              TLS_WRITES_PER_SECOND,
              leader -> {
                hosts.unplug(leader);
                return () -> hosts.plug(leader);
              });
      report("a pulled cable", TLS_WRITES_PER_SECOND, gaps);
      assertTrue(gaps.get(gaps.size() / 2).compareTo(TWO_TIMEOUTS) < 0, () -> "" + gaps);
    }
  }

  /** Stops or isolates the leader, and returns an action that undoes this. */
  private interface Strike {
    Return on(TestNodeProcess leader) throws Exception;
  }

  private interface Return {
    void back() throws Exception;
  }

  private static List<Duration> measure(LocalCluster cluster, int rate, Strike strike)
      throws Exception {
    List<TestNodeProcess> there = new CopyOnWriteArrayList<>(cluster.nodes);
    List<Duration> gaps = new ArrayList<>();
    // Cold JVMs cannot keep the rate, so the first writes wait for each other.
    try (SteadyWrites first = new SteadyWrites(rate, there.size(), () -> there)) {
      await(cluster, first, 100);
    }
    try (SteadyWrites writes = new SteadyWrites(rate, () -> there)) {
      for (int trial = 0; trial < TRIALS; trial++) {
        await(cluster, writes, rate / 2);
        TestNodeProcess leader = cluster.leader();
        there.remove(leader);
        await(cluster, writes, 20);
        long from = System.nanoTime();
        Return back = strike.on(leader);
        long to = System.nanoTime();
        await(cluster, writes, rate);
        gaps.add(writes.acknowledged().longestGap(from - 50_000_000, to + 2_000_000_000));
        try (Elections elections = Elections.watch(there, RaftOptions.LAN)) {
          back.back();
          leader.awaitReady(Duration.ofSeconds(30));
          elections.assertNone(cluster.nodes, "a node that comes back raises no term");
        }
        there.add(leader);
      }
    }
    gaps.sort(null);
    return gaps;
  }

  private static void await(LocalCluster cluster, SteadyWrites writes, long more) {
    long goal = writes.count() + more;
    try {
      Awaitility.await("writes go on")
          .atMost(Duration.ofSeconds(30))
          .pollInterval(Duration.ofMillis(10))
          .until(() -> writes.count() >= goal);
    } catch (ConditionTimeoutException late) {
      throw new AssertionError(writes.latestFailures() + "\n" + cluster.accounts(), late);
    }
  }

  private static void report(String fault, int rate, List<Duration> gaps) {
    System.out.printf(
        "failover after %s, %d trials at %d writes/s: median %d ms, worst %d ms %s%n",
        fault,
        gaps.size(),
        rate,
        gaps.get(gaps.size() / 2).toMillis(),
        gaps.getLast().toMillis(),
        gaps.stream().map(Duration::toMillis).toList());
  }
}
