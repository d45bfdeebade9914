package io.lockstep.bench;

import io.lockstep.bench.client.ClusterClient;
import io.lockstep.bench.client.LockstepClient;
import io.lockstep.bench.cluster.Cluster;
import io.lockstep.bench.cluster.LockstepCluster;
import io.lockstep.bench.cluster.RunningCluster;
import io.lockstep.bench.cluster.RunningCluster.Clients;
import io.lockstep.bench.compare.Figure;
import io.lockstep.bench.load.Measurement;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures how time and memory grow with the size of a cluster and of its state. */
@Command(
    name = "growth",
    mixinStandardHelpOptions = true,
    description =
        "Measures Lockstep with 1,000 to 1,000,000 keys, 1 to 10,000 clients of one lock, and 1 to"
            + " 7 members.")
final class GrowthCommand implements Callable<Integer> {
  private static final int WARMUP_SECONDS = 3;

  /** The quantities that grow. */
  enum Dimension {
    KEYS,
    WAITERS,
    MEMBERS
  }

  @Mixin private ClusterOptions options = new ClusterOptions();

  @Option(
      names = "--seconds",
      converter = Positive.class,
      description = "for each size (default: 10)")
  private int seconds = 10;

  @Option(names = "--only", split = ",", description = "${COMPLETION-CANDIDATES} (default: all)")
  private List<Dimension> only = List.of(Dimension.values());

  @Override
  public Integer call() throws IOException {
    options.begin();
    for (Dimension dimension : only) {
      switch (dimension) {
        case KEYS -> growKeys();
        case WAITERS -> growWaiters();
        case MEMBERS -> growMembers();
      }
    }
    return 0;
  }

  private RunningCluster start(int nodes) throws IOException {
    return RunningCluster.start(options.lockstep(nodes), options.data());
  }

  /** The puts go to random keys among all that exist. */
  private void growKeys() throws IOException {
    LockstepCluster cluster = options.lockstep(Cluster.NODES);
    try (RunningCluster running = RunningCluster.start(cluster, options.data())) {
      running.puts(0, options.warmup());
      int filled = 0;
      for (int keys : List.of(1_000, 10_000, 100_000, 1_000_000)) {
        running.fill(filled, keys);
        filled = keys;
        try (Clients clients =
            running.connect(
                64,
                i ->
                    cluster
                        .open(running.vertx, i % cluster.nodes())
                        .map(calls ->
                            new LockstepClient(
                                calls, RunningCluster.FILLED_VALUE_BYTES, i, keys, "")))) {
          Measurement puts = clients.repeat(ClusterClient::put, WARMUP_SECONDS, seconds);
          print(keys, "keys, puts", puts, running);
        }
      }
    }
  }

  private void growWaiters() throws IOException {
    try (RunningCluster running = start(Cluster.NODES)) {
      try (Clients clients = running.connect(16)) {
        clients.repeat(client -> client.lock("warm-up"), 0, options.warmup());
      }
      for (int waiters : List.of(1, 10, 100, 1_000, 10_000)) {
        try (Clients clients = running.connect(waiters)) {
          Measurement cycles =
              clients.repeat(client -> client.lock("of-" + waiters), WARMUP_SECONDS, seconds);
          print(waiters, "clients of one lock, cycles", cycles, running);
        }
      }
    }
  }

  private void growMembers() throws IOException {
    for (int members : List.of(1, 3, 5, 7)) {
      try (RunningCluster running = start(members)) {
        print(members, "members, puts", running.puts(options.warmup(), seconds), running);
      }
    }
  }

  private void print(int size, String work, Measurement result, RunningCluster running)
      throws IOException {
    options.print(
        String.format(
            Locale.ROOT,
            "%,d %s per second: %s; %.0f MiB of objects in a node",
            size,
            work,
            Figure.perSecond(result),
            running.nodes.liveHeapMebibytes(0)));
  }
}
