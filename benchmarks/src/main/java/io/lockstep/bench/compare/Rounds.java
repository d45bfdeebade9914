package io.lockstep.bench.compare;

import io.lockstep.bench.client.ClusterClient;
import io.lockstep.bench.cluster.Cluster;
import io.lockstep.bench.cluster.NodeProcesses;
import io.lockstep.bench.cluster.RunningCluster;
import io.lockstep.bench.cluster.RunningCluster.Clients;
import io.lockstep.bench.load.Measurement;
import io.lockstep.bench.load.OperationLoop;
import io.lockstep.bench.load.OperationLoop.Plan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Measures starts, restarts and failovers. Each call adds one sample of each figure to the report.
 * The caller runs no other cluster meanwhile.
 *
 * @param data the folder for the data directories
 * @param works the rows that the user has selected
 */
record Rounds(Path data, Set<Work> works, Report report) {
  private static final int FRESH_SECONDS = 10;

  /** Measures the time and CPU time from the start of one empty node to its first put. */
  void start(Cluster single) throws IOException {
    try (RunningCluster running = RunningCluster.create(single, data)) {
      double seconds = running.restart();
      double cpuSeconds = running.nodes.cpuMicros() / 1e6;
      report.add(Work.START, single.product(), new Figure(seconds, ""));
      report.add(Work.START_CPU, single.product(), new Figure(cpuSeconds, ""));
    }
  }

  /** Measures the rate of puts in the first seconds of a new cluster, and then a failover. */
  void newCluster(Cluster cluster) throws IOException {
    try (RunningCluster running = RunningCluster.start(cluster, data)) {
      Figure puts = Figure.perSecond(running.puts(0, FRESH_SECONDS));
      if (works.contains(Work.FRESH)) {
        report.add(Work.FRESH, cluster.product(), puts);
      }
      if (works.contains(Work.FAILOVER)) {
        report.add(Work.FAILOVER, cluster.product(), failover(running));
      }
    }
  }

  /** Kills the leader for good, and returns the longest pause between puts at the followers. */
  private static Figure failover(RunningCluster running) throws IOException {
    int leader = running.leader();
    List<Integer> others = new ArrayList<>(running.allNodes());
    others.remove(/* element */ (Integer) leader);
    // A put can block its client until the timeout, so spare clients keep up the rate.
    try (Clients clients = running.connect(512, RunningCluster.VALUE_BYTES, others)) {
      Plan<ClusterClient> plan = new Plan<>(clients.all, ClusterClient::put, 200, 1, 5);
      Measurement result =
          running.await(() -> {
            running.vertx.setTimer(2_000, ignored -> running.nodes.kill(leader));
            return OperationLoop.run(running.vertx, plan, () -> 0);
          });
      return new Figure(result.longestGapMillis(), "");
    }
  }

  /** Measures a restart of all nodes with their keys, and of one follower. Ends the nodes. */
  void restart(RunningCluster running) throws IOException {
    String product = running.cluster.product();
    try (NodeProcesses nodes = running.nodes) {
      double seconds = running.restart();
      String cpu = String.format(Locale.ROOT, "CPU %.1f s", nodes.cpuMicros() / 1e6);
      running.awaitIdle(); // A node may still load data after it has begun to serve.
      if (works.contains(Work.RESTART)) {
        report.add(Work.RESTART, product, new Figure(seconds, cpu));
        report.add(Work.MEMORY, product, new Figure(nodes.memoryMebibytes(), ""));
      }
      if (works.contains(Work.MEMBER_RESTART)) {
        report.add(Work.MEMBER_RESTART, product, restartFollower(running));
      }
    }
  }

  private static Figure restartFollower(RunningCluster running) throws IOException {
    int follower = (running.leader() + 1) % running.cluster.nodes();
    long begin = System.nanoTime();
    running.nodes.stop(follower);
    String stop =
        String.format(Locale.ROOT, "after a stop of %.2f s", (System.nanoTime() - begin) / 1e9);
    return new Figure(running.startMember(follower), stop);
  }
}
