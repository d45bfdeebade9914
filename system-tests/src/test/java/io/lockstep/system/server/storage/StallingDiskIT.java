package io.lockstep.system.server.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.system.faults.DiskFaults;
import io.lockstep.system.faults.FaultKind.Fault;
import io.lockstep.system.faults.SteadyWrites;
import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.Figures;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.SharedCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.harness.Tools;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;

/** Real nodes whose disks hang again and again. */
@Isolated("each write must succeed in time, although strace slows all nodes")
@ExtendWith(SharedCluster.class)
@SharedCluster.Nodes(3)
@InGroup(Group.FAULTS)
class StallingDiskIT {
  private static final int RATE = 200;
  private static final String TRANSFER = "/v1/cluster:transfer-leadership";

  /** Longer than a leader waits for its disk, which is half an election timeout. */
  private static final int STALL_MICROS = 400_000;

  /** All writes that begin during a stall can be open together. */
  private static final int OPEN_MAX = RATE * (STALL_MICROS / 1_000) / 1_000 + 20;

  private static final int FORCES_BETWEEN_STALLS = 60;

  /**
   * A leader whose disk hangs steps down in favor of a node with a longer log. Its clients wait for
   * the next leader, and get their responses.
   */
  @Test
  void noWriteFailsWhenLeadersMakeWayForTheirStallingDisks(FaultyCluster cluster) throws Exception {
    Tools.require("strace", "strace");
    Tools.requireRoot();
    // Warm up: right after the start, a write takes seconds even with a healthy disk.
    try (SteadyWrites first = new SteadyWrites(RATE, OPEN_MAX, () -> cluster.nodes)) {
      Awaitility.await("the nodes keep up")
          .atMost(Duration.ofMinutes(1))
          .until(() -> first.count() > 5L * RATE);
    }
    long before = leaderChanges(cluster);
    List<Fault> faults = new ArrayList<>();
    try (SteadyWrites writes = new SteadyWrites(RATE, OPEN_MAX, () -> cluster.nodes)) {
      for (TestNodeProcess node : cluster.nodes) {
        faults.add(DiskFaults.stalling(node, STALL_MICROS, FORCES_BETWEEN_STALLS));
      }
      Awaitility.await("leaders change")
          .atMost(Duration.ofMinutes(2))
          .pollInterval(Duration.ofSeconds(1))
          .until(() -> {
            // Most leaders step down when a follower gets ahead. Force a transfer in case this
            // one does not.
            Http.send("POST", cluster.leader().uri(TRANSFER), "", Duration.ofSeconds(10));
            return leaderChanges(cluster) >= before + 3L * cluster.nodes.size();
          });
      assertEquals(List.of(), writes.stop(), cluster.local::logs);
    } finally {
      for (Fault fault : faults) {
        fault.heal();
      }
    }
  }

  private static long leaderChanges(FaultyCluster cluster) {
    return Figures.sum(cluster.nodes, "lockstep_raft_leader_changes_total");
  }
}
