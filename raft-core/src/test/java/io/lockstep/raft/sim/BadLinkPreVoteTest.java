package io.lockstep.raft.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.core.PlantedRules;
import io.lockstep.raft.node.CoreFactory;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a node that was disconnected, paused or killed, or that has a bad link, causes no
 * election (contract, Durability and availability). As a negative control, a node that does not
 * hear the leader deposes it if it campaigns without a pre-vote.
 */
@Execution(ExecutionMode.CONCURRENT)
class BadLinkPreVoteTest {
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);

  private static final PlantedBug WITHOUT_PRE_VOTE =
      new PlantedBug() {
        @Override
        public String name() {
          return "without pre-vote";
        }

        @Override
        public CoreFactory core(CoreFactory real) {
          return PlantedRules.campaignsWithoutPreVote();
        }
      };

  @InGroup(Group.MODEL)
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void aNodeThatWasCutOffForTenMinutesComesBackWithoutAnElection(long seed) {
    assertEquals(0, termsWhileOneIsCutOff(seed, PlantedBug.NONE));
    assertTrue(termsWhileOneIsCutOff(seed, WITHOUT_PRE_VOTE) > 100, "the term is inflated");
  }

  @InGroup(Group.SIMULATION)
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void aFlappingLinkToTheLeaderCausesNoElection(long seed) {
    assertEquals(0, termsWhileALinkFlaps(seed, PlantedBug.NONE));
    assertTrue(termsWhileALinkFlaps(seed, WITHOUT_PRE_VOTE) > 0, "the leader is deposed");
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void aCutLinkToTheLeaderCausesNoElection(long seed) {
    Fault cut = (cluster, leader, follower) -> cluster.cut(leader, follower);
    assertEquals(0, termsAround(cut, seed, PlantedBug.NONE));
    assertTrue(termsAround(cut, seed, WITHOUT_PRE_VOTE) > 0, "the leader is deposed");
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void aLinkThatFailsInOneDirectionCausesNoElection(long seed) {
    Fault deaf = (cluster, leader, follower) -> cluster.silence(leader, follower);
    Fault mute = (cluster, leader, follower) -> cluster.silence(follower, leader);
    assertEquals(0, termsAround(deaf, seed, PlantedBug.NONE));
    assertEquals(0, termsAround(mute, seed, PlantedBug.NONE));
    assertTrue(termsAround(deaf, seed, WITHOUT_PRE_VOTE) > 0, "the leader is deposed");
  }

  @InGroup(Group.SIMULATION)
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void aCutLinkBetweenFollowersCausesNoElection(long seed) {
    Fault cut = (cluster, _, follower) -> cluster.cut(follower, (follower + 1) % Cluster.NODES);
    assertEquals(0, termsAround(cut, seed, PlantedBug.NONE));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void aPausedLeaderComesBackWithoutAnElection(long seed) {
    Cluster cluster = new Cluster(seed, PlantedBug.NONE);
    int old = cluster.awaitLeader();
    cluster.nodes.node(old).pauseUntil(cluster.simulation.now() + 11 * SECOND);
    int next = cluster.awaitLeader();
    assertNotEquals(old, next);
    assertAllFollow(cluster, next, cluster.termOf(next));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void aKilledLeaderComesBackWithoutAnElection(long seed) {
    Cluster cluster = new Cluster(seed, PlantedBug.NONE);
    int old = cluster.awaitLeader();
    // A killed node restarts soon, so it stays disconnected until it has been replaced.
    for (int peer = 0; peer < Cluster.NODES; peer++) {
      cluster.cut(old, peer);
    }
    cluster.nodes.node(old).crash(false);
    int next = cluster.awaitLeader();
    assertNotEquals(old, next);
    cluster.nodes.node(old).crash(false);
    for (int peer = 0; peer < Cluster.NODES; peer++) {
      cluster.mend(old, peer);
    }
    assertAllFollow(cluster, next, cluster.termOf(next));
  }

  private static void assertAllFollow(Cluster cluster, int leader, long term) {
    assertEquals(leader, cluster.awaitLeader());
    for (int node = 0; node < Cluster.NODES; node++) {
      assertEquals(term, cluster.termOf(node));
    }
  }

  private interface Fault {
    void begin(Cluster cluster, int leader, int follower);
  }

  /** Counts the new terms during a fault of a follower's links, and after their repair. */
  private static long termsAround(Fault fault, long seed, PlantedBug bug) {
    Cluster cluster = new Cluster(seed, bug);
    int leader = cluster.awaitLeader();
    long term = cluster.term();
    int follower = (leader + 1) % Cluster.NODES;
    fault.begin(cluster, leader, follower);
    cluster.run(20 * SECOND);
    for (int peer = 0; peer < Cluster.NODES; peer++) {
      cluster.mend(follower, peer);
    }
    cluster.run(10 * SECOND);
    return cluster.term() - term;
  }

  private static long termsWhileOneIsCutOff(long seed, PlantedBug bug) {
    Cluster cluster = new Cluster(seed, bug);
    int leader = cluster.awaitLeader();
    long term = cluster.term();
    int cutOff = (leader + 1) % Cluster.NODES;
    for (int peer = 0; peer < Cluster.NODES; peer++) {
      cluster.cut(cutOff, peer);
    }
    cluster.run(600 * SECOND);
    for (int peer = 0; peer < Cluster.NODES; peer++) {
      cluster.mend(cutOff, peer);
    }
    cluster.run(30 * SECOND);
    return cluster.term() - term;
  }

  private static long termsWhileALinkFlaps(long seed, PlantedBug bug) {
    Cluster cluster = new Cluster(seed, bug);
    int leader = cluster.awaitLeader();
    long term = cluster.term();
    int other = (leader + 1) % Cluster.NODES;
    for (int i = 0; i < 100; i++) {
      cluster.cut(leader, other);
      cluster.run(1_200 * MILLI);
      cluster.mend(leader, other);
      cluster.run(300 * MILLI);
    }
    return cluster.term() - term;
  }

  /** Five nodes without load. The test cuts and mends the links. */
  private static final class Cluster {
    static final int NODES = 5;

    private final Simulation simulation;
    private final SimCluster<Long> nodes;

    Cluster(long seed, PlantedBug bug) {
      RunSettings settings = RunSettings.calm(seed, NODES);
      simulation = new Simulation(seed, null);
      nodes = new SimCluster<>(simulation, settings, bug, SimLogs::open, RaftWorkload::service);
      nodes.startAll();
    }

    int awaitLeader() {
      run(10 * SECOND);
      return Objects.requireNonNull(nodes.leader(), "no leader after ten seconds").index();
    }

    /** The highest term of any node. */
    long term() {
      long term = 0;
      for (SimNode<Long> node : nodes.nodes()) {
        term = Math.max(term, Objects.requireNonNull(node.raft()).status().term());
      }
      return term;
    }

    long termOf(int node) {
      return Objects.requireNonNull(nodes.node(node).raft()).status().term();
    }

    void silence(int from, int to) {
      nodes.network().cut(from, to);
    }

    void cut(int one, int other) {
      nodes.network().cut(one, other);
      nodes.network().cut(other, one);
    }

    void mend(int one, int other) {
      nodes.network().mend(one, other);
      nodes.network().mend(other, one);
    }

    void run(long nanos) {
      long until = simulation.now() + nanos;
      while (simulation.step(until)) {
        assertEquals(null, nodes.invariants().violation());
      }
    }
  }
}
