package io.lockstep.system.faults;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.faults.FaultKind.Fault;
import io.lockstep.system.harness.ClusterMembers;
import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.TestNodeProcess;
import java.time.Duration;
import java.util.List;

/** Adds, removes and replaces members while the others serve. */
final class MemberFaults {
  private static final Duration BOUND = Duration.ofSeconds(60);

  private MemberFaults() {}

  /**
   * Adds a voter. If the number of voters is even, removes one first. The new node is killed and
   * restarted while it joins.
   */
  static Fault add(FaultyCluster cluster) throws Exception {
    if (cluster.nodes.size() % 2 == 0) {
      TestNodeProcess leaving = cluster.some(1, cluster.nodes).getFirst();
      cluster.nodes.remove(leaving);
      ClusterMembers.remove(cluster.nodes, leaving.id);
      leaving.kill9();
    }
    TestNodeProcess joiner = cluster.joiner(cluster.newName()).start();
    return () -> {
      assertTrue(joiner.alive(), joiner::logTail);
      joiner.kill9();
      joiner.start();
      comesIn(cluster, joiner);
    };
  }

  static Fault remove(FaultyCluster cluster) throws Exception {
    TestNodeProcess leaving = cluster.some(1, cluster.nodes).getFirst();
    cluster.nodes.remove(leaving);
    cluster.others.add(leaving);
    ClusterMembers.remove(cluster.nodes, leaving.id);
    return () -> {
      cluster.others.remove(leaving);
      leaving.kill9();
      comesIn(cluster, cluster.joiner(leaving.id).start());
    };
  }

  static Fault replace(FaultyCluster cluster) throws Exception {
    TestNodeProcess lost = cluster.some(1, cluster.nodes).getFirst();
    lost.kill9();
    cluster.nodes.remove(lost);
    TestNodeProcess joiner =
        cluster.joiner(cluster.newName()).argument("--replace", lost.id).start();
    return () -> comesIn(cluster, joiner);
  }

  /** Waits until all voters use the membership in which the new node is a voter. */
  private static void comesIn(FaultyCluster cluster, TestNodeProcess joiner) {
    joiner.awaitReady(BOUND);
    cluster.nodes.add(joiner);
    List<String> voters = cluster.nodes.stream().map(node -> node.id).toList();
    cluster.nodes.forEach(node -> ClusterMembers.awaitVoters(node, voters));
  }
}
