package io.lockstep.system.faults;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.RaftOptions;
import io.lockstep.system.faults.FaultKind.Fault;
import io.lockstep.system.harness.Elections;
import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Pause;
import io.lockstep.system.harness.SharedCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Contract (Durability and availability): if one link of five nodes is bad, writes continue, and
 * the leader changes at most once in a phase. {@code -Dstories.seconds=300 -Dstories.rate=500} runs
 * phases of full length, and also checks the times of writes.
 */
@ExtendWith(SharedCluster.class)
@SharedCluster.Nodes(5)
@InGroup(Group.SERVER)
class BadLinkIT {
  private static final Duration PHASE = Duration.ofSeconds(Long.getLong("stories.seconds", 4));
  private static final int WRITES_PER_SECOND = Integer.getInteger("stories.rate", 100);

  /** In a shorter phase, one pause of a busy machine can delay 1 % of the writes. */
  private static final Duration LONG_ENOUGH = Duration.ofSeconds(60);

  /**
   * The contract's two election timeouts, plus 50 % for a busy machine. This is shorter than a
   * phase, so that a phase without any write is detected.
   */
  private static final Duration FAILOVER = Duration.ofSeconds(3);

  @Test
  void theLinkToOneFollowerIsCut(FaultyCluster cluster) throws Exception {
    TestNodeProcess leader = cluster.leader();
    TestNodeProcess follower = anotherThan(cluster, leader);
    phase(
        cluster,
        "leader and follower cut",
        List.of(follower),
        () -> {
          cluster.cut(leader, follower);
          return cluster::healLinks;
        });
  }

  @InGroup(Group.FAULTS)
  @Test
  void theLinkToOneFollowerFlaps(FaultyCluster cluster) throws Exception {
    phase(cluster, "flapping link", List.of(), () -> LinkFaults.flappingLink(cluster));
  }

  @InGroup(Group.FAULTS)
  @Test
  void theLinkToOneFollowerFailsInOneDirection(FaultyCluster cluster) throws Exception {
    TestNodeProcess leader = cluster.leader();
    TestNodeProcess follower = anotherThan(cluster, leader);
    phase(
        cluster,
        "follower to leader",
        List.of(follower),
        () -> {
          cluster.silence(follower, leader);
          return cluster::healLinks;
        });
    phase(
        cluster,
        "leader to follower",
        List.of(follower),
        () -> {
          cluster.silence(leader, follower);
          return cluster::healLinks;
        });
  }

  @InGroup(Group.FAULTS)
  @Test
  void twoFollowersCannotReachEachOther(FaultyCluster cluster) throws Exception {
    List<TestNodeProcess> followers = cluster.some(2, cluster.local.except(cluster.leader()));
    phase(
        cluster,
        "two followers cut",
        List.of(),
        () -> {
          cluster.cut(followers.getFirst(), followers.getLast());
          return cluster::healLinks;
        });
  }

  @Test
  void aPartitionedNodeReturnsWithoutDisturbingTheLeader(FaultyCluster cluster) throws Exception {
    TestNodeProcess alone = anotherThan(cluster, cluster.leader());
    try (Elections elections = Elections.watch(cluster.nodes, RaftOptions.LAN)) {
      cluster.split(List.of(alone), cluster.local.except(alone));
      Pause.of(PHASE);
      cluster.healLinks();
      alone.awaitReady(Duration.ofSeconds(30));
      elections.assertNone(cluster.nodes, "neither its absence nor its return is an election");
    }
  }

  private interface Bad {
    Fault begin() throws Exception;
  }

  /**
   * Runs one phase. Clients of the {@code excused} nodes may get errors, because those cannot reach
   * the leader.
   */
  private void phase(FaultyCluster cluster, String name, List<TestNodeProcess> excused, Bad bad)
      throws Exception {
    List<TestNodeProcess> asked =
        cluster.nodes.stream().filter(node -> !excused.contains(node)).toList();
    SortedMap<Long, String> leaders = new TreeMap<>();
    try (Elections elections = Elections.watch(cluster.nodes, RaftOptions.LAN);
        SteadyWrites writes = new SteadyWrites(WRITES_PER_SECOND, () -> asked)) {
      await(writes, 50);
      long begin = System.nanoTime();
      Pause.of(PHASE.dividedBy(4));
      long from = System.nanoTime();
      Duration baseline = writes.acknowledged().p99(begin, from);
      Fault fault = bad.begin();
      try {
        passAndNoteLeaders(asked, leaders);
      } finally {
        fault.heal();
      }
      long to = System.nanoTime();
      await(writes, 50);
      Duration gap = writes.acknowledged().longestGap(from, to);
      Duration p99 = writes.acknowledged().p99(from, to);
      cluster.awaitReady();
      long terms = elections.newTerms(cluster.nodes);
      System.out.printf(
          "one bad cable, %s: longest gap %d ms, terms %d, p99 %d ms, before %d ms%n",
          name, gap.toMillis(), terms, p99.toMillis(), baseline.toMillis());
      elections.assertUnlessPaused(terms <= 2, name + ": " + terms + " new terms");
      elections.assertUnlessPaused(
          leaders.size() == 1 || leaders.size() == 2,
          name + ": no leader, or more than one change of leader: " + leaders);
      Duration pause = elections.pause();
      assertTrue(gap.minus(pause).compareTo(FAILOVER) < 0, name + ": " + gap + ", pause " + pause);
      assertTrue(
          PHASE.compareTo(LONG_ENOUGH) < 0 || p99.compareTo(baseline.multipliedBy(2)) < 0,
          name + ": p99 " + p99 + ", without the fault " + baseline);
    }
  }

  /** Waits for the end of a phase, and records the leader of each term. */
  private void passAndNoteLeaders(List<TestNodeProcess> asked, SortedMap<Long, String> leaders)
      throws InterruptedException {
    long end = System.nanoTime() + PHASE.toNanos();
    for (int look = 0; System.nanoTime() - end < 0; look++) {
      TestNodeProcess node = asked.get(look % asked.size());
      Http.Answer answer = Http.get(node.uri("/v1/cluster"), Duration.ofSeconds(1));
      if (!answer.textOr("leader", "").isEmpty()) {
        leaders.put(answer.number("term"), answer.text("leader"));
      }
      Pause.of(Duration.ofMillis(50));
    }
  }

  private static void await(SteadyWrites writes, long more) {
    long goal = writes.count() + more;
    Awaitility.await("writes go on")
        .atMost(Duration.ofSeconds(30))
        .pollInterval(Duration.ofMillis(10))
        .untilAsserted(
            () -> assertTrue(writes.count() >= goal, () -> "failed: " + writes.latestFailures()));
  }

  private static TestNodeProcess anotherThan(FaultyCluster cluster, TestNodeProcess leader) {
    return cluster.some(1, cluster.local.except(leader)).getFirst();
  }
}
