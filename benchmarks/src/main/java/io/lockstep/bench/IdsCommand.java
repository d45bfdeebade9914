package io.lockstep.bench;

import io.lockstep.bench.client.HttpCalls;
import io.lockstep.bench.cluster.Cluster;
import io.lockstep.bench.cluster.LockstepCluster;
import io.lockstep.bench.cluster.RunningCluster;
import io.lockstep.bench.compare.Figure;
import io.lockstep.bench.load.Measurement;
import io.lockstep.bench.load.OperationLoop.Plan;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures how fast a cluster hands out unique ids. */
@Command(
    name = "ids",
    mixinStandardHelpOptions = true,
    description = "Measures the requests of 64 clients for ids of one sequence.")
final class IdsCommand implements Callable<Integer> {
  private static final int CLIENTS = 64;

  @Mixin private ClusterOptions options = new ClusterOptions();

  @Option(
      names = "--seconds",
      converter = Positive.class,
      description = "for each count (default: 10)")
  private int seconds = 10;

  @Option(
      names = "--counts",
      split = ",",
      converter = Positive.class,
      description = "ids in a request (default: 1,1000)")
  private List<Integer> counts = List.of(1, 1_000);

  @Override
  public Integer call() throws IOException {
    options.begin();
    LockstepCluster cluster = options.lockstep(Cluster.NODES);
    try (RunningCluster running = RunningCluster.start(cluster, options.data())) {
      List<HttpCalls> clients =
          running.open(CLIENTS, i -> cluster.open(running.vertx, i % cluster.nodes()));
      int warmup = options.warmup();
      long failures = 0;
      for (int count : counts) {
        String path = "/v1/ids/bench:next?count=" + count;
        Measurement result =
            running.measure(
                new Plan<>(
                    clients, calls -> calls.send("POST", path, "").mapEmpty(), 0, warmup, seconds));
        options.print(
            "Requests per second, ids in each: " + count + ": " + Figure.perSecond(result));
        failures += result.failures();
        warmup = 1;
      }
      return failures == 0 ? 0 : 1;
    }
  }
}
