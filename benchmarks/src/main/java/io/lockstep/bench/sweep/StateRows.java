package io.lockstep.bench.sweep;

import io.lockstep.bench.cluster.Checks;
import io.lockstep.bench.cluster.Cluster;
import io.lockstep.bench.cluster.Commands;
import io.lockstep.bench.cluster.EtcdCluster;
import io.lockstep.bench.cluster.LockstepCluster;
import io.lockstep.bench.cluster.NodeProcesses;
import io.lockstep.bench.cluster.RunningCluster;
import io.lockstep.bench.compare.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The rows that save, copy or load a large state. */
record StateRows(Setup setup, SweepClusters clusters) implements Sweep.Workloads {
  private static final int BACKUP_VALUE_BYTES = 1_000;

  /** etcd takes no new member until its members have been connected for five seconds. */
  private static final int ETCD_SETTLE_MILLIS = 5_000;

  @Override
  public Workload create(Row row, Side side) throws IOException {
    int keys = setup.size(row);
    int valueBytes = row == Row.RESTART ? RunningCluster.FILLED_VALUE_BYTES : BACKUP_VALUE_BYTES;
    RunningCluster running = clusters.filled(side, keys, valueBytes);
    if (row != Row.RESTART) {
      running.awaitIdle();
    }
    Path file = clusters.file(side, "backup");
    if (row == Row.RESTORE && !Files.exists(file)) {
      backup(side, running, file, keys);
    }
    if (row == Row.RESTORE || row == Row.RESTART) {
      running.nodes.close();
    }
    return Timed.workload(
        row,
        switch (row) {
          case BACKUP -> () -> backup(side, running, file, keys);
          case NEW_MEMBER -> () -> join(side, running, keys);
          case RESTORE -> () -> restore(side, file, keys);
          case RESTART -> () -> restart(running, keys);
          default -> throw new IllegalArgumentException(row + " needs no large state");
        });
  }

  private static double backup(Side side, RunningCluster running, Path file, int keys)
      throws IOException {
    Files.deleteIfExists(file);
    String[] save =
        CommandRows.line(side, running, "backup save", "snapshot save", file.toString());
    double seconds = Timed.seconds(() -> Commands.run(save));
    long values = (long) keys * BACKUP_VALUE_BYTES;
    Checks.require("bytes of the backup", Math.min(Files.size(file), values), values);
    return seconds;
  }

  private static double join(Side side, RunningCluster running, int keys) throws IOException {
    int node = running.cluster.nodes();
    if (running.cluster instanceof EtcdCluster etcd) {
      running.pause(ETCD_SETTLE_MILLIS);
      String url = "--peer-urls=" + etcd.peerUrl(node);
      Commands.run(CommandRows.line(side, running, "", "member add", "n" + (node + 1), url));
    }
    double seconds = running.startMember(node);
    Checks.requireKeys(running, node, Checks.FILLED, keys);
    running.nodes.crash(node);
    return seconds;
  }

  /** Times only the command. A node then starts with the result, to count its keys. */
  private double restore(Side side, Path file, int keys) throws IOException {
    Cluster single = side.clusters().apply(1);
    try (RunningCluster restored = RunningCluster.create(single, setup.data())) {
      String data = restored.nodes.data(0).toString();
      List<String> line = new ArrayList<>(List.of(side.program("etcdutl")));
      if (single instanceof EtcdCluster etcd) {
        line.addAll(List.of("snapshot", "restore", "--name=n1", "--data-dir=" + data));
        line.add("--initial-cluster=n1=" + etcd.peerUrl(0));
        line.add("--initial-advertise-peer-urls=" + etcd.peerUrl(0));
      } else {
        line.addAll(List.of("restore", "--id", LockstepCluster.id(0), "--data", data));
      }
      line.add(file.toString());
      double seconds = Timed.seconds(() -> Commands.run(line.toArray(String[]::new)));
      restart(restored, keys);
      return seconds;
    }
  }

  /** Kills the nodes at the end, so that they do not slow the next turn. */
  private static double restart(RunningCluster running, int keys) throws IOException {
    try (NodeProcesses _ = running.nodes) {
      double seconds = running.restart();
      Checks.requireKeys(running, 0, Checks.FILLED, keys);
      return seconds;
    }
  }
}
