package io.lockstep.system.faults;

import io.lockstep.system.faults.FaultKind.Fault;
import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.Recurring;
import io.lockstep.system.harness.TestNodeProcess;
import java.util.List;

/** Kills and pauses nodes. */
public final class ProcessFaults {
  private ProcessFaults() {}

  static Fault killLeader(FaultyCluster cluster) throws Exception {
    return kill(List.of(cluster.leader()));
  }

  static Fault killFollower(FaultyCluster cluster) throws Exception {
    return kill(cluster.some(1, cluster.local.except(cluster.leader())));
  }

  static Fault killMinority(FaultyCluster cluster) throws Exception {
    List<TestNodeProcess> candidates = cluster.local.except(cluster.nodes.getFirst());
    return kill(cluster.some((cluster.nodes.size() - 1) / 2, candidates));
  }

  static Fault killMajority(FaultyCluster cluster) throws Exception {
    return kill(cluster.some(cluster.nodes.size() / 2 + 1, cluster.nodes));
  }

  static Fault killAll(FaultyCluster cluster) throws Exception {
    return kill(cluster.nodes);
  }

  public static Fault kill(List<TestNodeProcess> victims) throws Exception {
    for (TestNodeProcess victim : victims) {
      victim.kill9();
    }
    return () -> {
      for (TestNodeProcess victim : victims) {
        victim.start();
      }
    };
  }

  static Fault restartStorm(FaultyCluster cluster) {
    Recurring storm =
        Recurring.start(
            "restart-storm",
            round -> {
              TestNodeProcess victim = cluster.some(1, cluster.nodes).getFirst();
              victim.kill9();
              victim.start();
              round.pause(cluster.random.nextInt(1_000));
            });
    return storm::end;
  }

  static Fault pauseLeader(FaultyCluster cluster) throws Exception {
    return pause(List.of(cluster.leader()));
  }

  static Fault pauseMinority(FaultyCluster cluster) throws Exception {
    return pause(cluster.some((cluster.nodes.size() - 1) / 2, cluster.nodes));
  }

  private static Fault pause(List<TestNodeProcess> sleepers) throws Exception {
    for (TestNodeProcess sleeper : sleepers) {
      sleeper.signal("STOP");
    }
    return () -> {
      for (TestNodeProcess sleeper : sleepers) {
        sleeper.signal("CONT");
      }
    };
  }
}
