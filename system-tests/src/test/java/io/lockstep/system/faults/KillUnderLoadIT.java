package io.lockstep.system.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.AckedWriters;
import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.SharedCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The leader and then random nodes are killed under load. No acknowledged write is lost, and every
 * restart succeeds. {@code -Dkills=1000} for the long run.
 */
@ExtendWith(SharedCluster.class)
@SharedCluster.Nodes(3)
@InGroup(Group.VERIFY)
class KillUnderLoadIT {
  private static final int KILLS = Integer.getInteger("kills", 2);
  private static final int WRITES_BETWEEN_KILLS = 50;

  @Test
  void killsOfRandomNodesLoseNoAcknowledgedWrite(FaultyCluster shared) throws Exception {
    long seed = 20_261_121;
    Random random = new Random(seed);
    LocalCluster cluster = shared.local;
    try (AckedWriters writers = new AckedWriters(cluster, 6, 20)) {
      for (int kill = 1; kill <= KILLS; kill++) {
        awaitProgress(writers, kill, cluster);
        TestNodeProcess victim =
            kill == 1 ? cluster.leader() : cluster.nodes.get(random.nextInt(3));
        victim.kill9();
        awaitProgress(writers, kill, cluster);
        victim.start().awaitReady(Duration.ofSeconds(30));
      }
      awaitProgress(writers, KILLS + 1, cluster);
      writers.stop();
      cluster.awaitEqualHashes();
      for (TestNodeProcess node : cluster.nodes) {
        assertEquals(List.of(), writers.violations(node), "seed " + seed);
      }
      assertTrue(writers.acknowledged() >= 2L * KILLS * WRITES_BETWEEN_KILLS, "least throughput");
    }
  }

  /** Waits for more writes, because a run without writes would prove nothing. */
  private static void awaitProgress(AckedWriters writers, int kill, LocalCluster cluster) {
    long goal = writers.acknowledged() + WRITES_BETWEEN_KILLS;
    Awaitility.await("writes go on, kill " + kill + "\n" + cluster.logs())
        .atMost(Duration.ofSeconds(30))
        .pollInterval(Duration.ofMillis(10))
        .until(() -> writers.acknowledged() >= goal);
  }
}
