package io.lockstep.bench.sweep;

import io.lockstep.bench.cluster.Cluster;
import io.lockstep.bench.cluster.LockstepCluster;
import io.lockstep.bench.cluster.LockstepZookeeperCluster;
import io.lockstep.bench.cluster.NodeProcesses;
import io.lockstep.bench.cluster.RunningCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The clusters of a sweep. Each starts when a row first needs it, and serves the following rows
 * until one of them needs another content.
 */
final class SweepClusters implements AutoCloseable {
  private static final int ZOOKEEPER_PORT_OFFSET = 20;

  private final Setup setup;
  private final Map<String, RunningCluster> started = new HashMap<>();
  private String content = "";
  private @Nullable Path files;

  SweepClusters(Setup setup) {
    this.setup = setup;
  }

  /** The nodes as ZooKeeper's clients see them. */
  static Cluster forZookeeperClients(Cluster cluster) {
    return cluster instanceof LockstepCluster lockstep
        ? new LockstepZookeeperCluster(
            lockstep, lockstep.clientPort(0) + ZOOKEEPER_PORT_OFFSET, false)
        : cluster;
  }

  /** A cluster that serves all its protocols, has the keys of the clients, and has had puts. */
  RunningCluster warm(Side side) throws IOException {
    return get(
        "warm",
        side,
        forZookeeperClients(side.cluster())::command,
        running -> {
          running.writeAllKeys();
          running.puts(0, running.cluster.runsOnJvm() ? setup.effort().warmup() : 1);
        });
  }

  /** A cluster without other history than the creation of these keys. */
  RunningCluster filled(Side side, int keys, int valueBytes) throws IOException {
    return get(
        keys + " keys of " + valueBytes,
        side,
        side.cluster()::command,
        running -> running.fill(0, keys, valueBytes));
  }

  private RunningCluster get(
      String needed, Side side, NodeProcesses.Launcher launcher, Consumer<RunningCluster> prepare)
      throws IOException {
    if (!content.equals(needed)) {
      close();
      content = needed;
    }
    RunningCluster running = started.get(side.cluster().product());
    if (running == null) {
      running = RunningCluster.start(side.cluster(), launcher, setup.data());
      started.put(side.cluster().product(), running);
      prepare.accept(running);
    }
    return running;
  }

  /** A path for a file of one side. It is deleted with the present clusters. */
  Path file(Side side, String name) throws IOException {
    if (files == null) {
      files = Files.createTempDirectory(setup.data(), "files");
    }
    return files.resolve(side.column() + "-" + name);
  }

  @Override
  public void close() throws IOException {
    for (RunningCluster running : started.values()) {
      running.close();
    }
    started.clear();
    if (files != null) {
      RunningCluster.delete(files);
      files = null;
    }
  }
}
