package io.lockstep.bench;

import io.lockstep.bench.cluster.Cluster;
import io.lockstep.bench.cluster.LockstepCluster;
import io.lockstep.bench.cluster.RunningCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures how fast a group of shards is rebalanced. */
@Command(
    name = "shards",
    mixinStandardHelpOptions = true,
    description =
        "Measures the time from a join to a balanced group, and the gap of a moved shard, for 64"
            + " and for 10,000 shards.")
final class ShardsCommand implements Callable<Integer> {
  private static final int WARMUP_WORKERS = 20;

  @Mixin private ClusterOptions options = new ClusterOptions();

  @Option(
      names = "--rounds",
      converter = Positive.class,
      description = "groups of each size, after one as a warm-up (default: 7)")
  private int rounds = 7;

  @Override
  public Integer call() throws IOException, InterruptedException {
    options.begin();
    LockstepCluster cluster = options.lockstep(Cluster.NODES);
    try (RunningCluster running = RunningCluster.start(cluster, options.data())) {
      warmUp(cluster.clientPorts());
      measure(running, cluster.clientPorts(), 64, 4);
      measure(running, cluster.clientPorts(), 10_000, 100);
    }
    return 0;
  }

  /** Puts would leave the code for shards, and all code of the client, to the interpreter. */
  private void warmUp(List<Integer> ports) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(options.warmup());
    for (int round = 0; System.nanoTime() - end < 0; round++) {
      try (ShardWorkers group = new ShardWorkers(ports, "warm-up-" + round, 400, WARMUP_WORKERS)) {
        for (int i = 0; i < WARMUP_WORKERS; i++) {
          group.join(1);
        }
      }
    }
  }

  private void measure(RunningCluster running, List<Integer> ports, int shards, int workers)
      throws IOException, InterruptedException {
    List<ShardWorkers.Rebalance> starts = new ArrayList<>();
    List<ShardWorkers.Rebalance> joins = new ArrayList<>();
    for (int round = 0; round <= rounds; round++) {
      try (ShardWorkers group =
          new ShardWorkers(ports, "bench-" + shards + "-" + round, shards, workers + 1)) {
        running.awaitIdle();
        starts.add(group.join(workers));
        running.awaitIdle();
        joins.add(group.join(1));
      }
    }
    print(shards, workers + " workers start at once", starts.subList(1, starts.size()));
    print(shards, "one more joins", joins.subList(1, joins.size()));
  }

  private void print(int shards, String change, List<ShardWorkers.Rebalance> results) {
    long[] nanos = results.stream().mapToLong(ShardWorkers.Rebalance::nanos).sorted().toArray();
    Histogram gaps = new Histogram(3);
    results.forEach(result -> gaps.add(result.gaps()));
    options.print(
        String.format(
            Locale.ROOT,
            "%,d shards, %s: balanced after %.0f ms (median; slowest %.0f), %,d tasks moved,"
                + " gap %.1f ms (median; p99 %.1f)",
            shards,
            change,
            nanos[nanos.length / 2] / 1e6,
            nanos[nanos.length - 1] / 1e6,
            gaps.getTotalCount() / results.size(),
            gaps.getValueAtPercentile(50) / 1e6,
            gaps.getValueAtPercentile(99) / 1e6));
  }
}
