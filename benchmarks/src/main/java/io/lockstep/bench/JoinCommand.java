package io.lockstep.bench;

import io.lockstep.bench.client.ClusterClient;
import io.lockstep.bench.cluster.Cluster;
import io.lockstep.bench.cluster.LockstepCluster;
import io.lockstep.bench.cluster.RunningCluster;
import io.lockstep.bench.cluster.RunningCluster.Clients;
import io.lockstep.bench.compare.Effort;
import io.lockstep.bench.load.Measurement;
import io.lockstep.bench.load.OperationLoop;
import io.lockstep.bench.load.OperationLoop.Plan;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures how long a new node needs to catch up, and how much it delays clients meanwhile. */
@Command(
    name = "join",
    mixinStandardHelpOptions = true,
    description =
        "Measures how soon a new node serves many keys, and the latency of puts while it joins.")
final class JoinCommand implements Callable<Integer> {
  private static final int CLIENTS = 256;
  private static final int SECONDS_MAX = 300;

  @Mixin private ClusterOptions options = new ClusterOptions();

  @Option(
      names = "--keys",
      converter = Positive.class,
      description = "in the cluster, at least 1000 (default: 1000000)")
  private int keys = Effort.FULL.keys();

  @Option(
      names = "--rate",
      converter = Positive.class,
      description = "puts per second (default: 1000)")
  private int rate = 1_000;

  @Option(
      names = "--rounds",
      converter = Positive.class,
      description = "nodes that join and leave (default: 2)")
  private int rounds = Effort.FULL.rounds();

  @Override
  public Integer call() throws IOException {
    options.begin();
    LockstepCluster cluster = options.lockstep(Cluster.NODES);
    try (RunningCluster running = RunningCluster.start(cluster, options.data())) {
      running.fill(0, Math.max(ClusterClient.KEYS, keys));
      running.puts(0, options.warmup());
      for (int round = 0; round < rounds; round++) {
        try (Clients clients = running.connect(CLIENTS)) {
          join(cluster, running, clients.all, cluster.nodes() + round);
        }
      }
    }
    return 0;
  }

  /** Measures the puts during the join, and then for as long without the new node. */
  private void join(
      LockstepCluster cluster, RunningCluster running, List<ClusterClient> clients, int node)
      throws IOException {
    running.awaitIdle();
    Promise<Void> joined = Promise.promise();
    Plan<ClusterClient> plan = new Plan<>(clients, ClusterClient::put, rate, 0, SECONDS_MAX);
    Future<Measurement> puts =
        running.await(() ->
            Future.succeededFuture(
                OperationLoop.runUntil(running.vertx, plan, () -> 0, joined.future())));
    double seconds = running.startMember(node);
    Measurement with =
        running.await(() -> {
          joined.complete();
          return puts;
        });
    running.nodes.stop(node);
    String member = "/v1/cluster/members/" + LockstepCluster.id(node);
    running.await(() ->
        cluster
            .open(running.vertx, 0)
            .compose(
                calls -> calls.send("DELETE", member, "").onComplete(ignored -> calls.close())));
    Measurement without =
        running.measure(new Plan<>(clients, ClusterClient::put, rate, 1, (int) Math.ceil(seconds)));
    options.print(
        String.format(
            Locale.ROOT,
            "A new node serves after %.1f s. p99 of puts: %.1f ms meanwhile,"
                + " %.1f ms afterwards; %d failed",
            seconds,
            with.millis(99),
            without.millis(99),
            with.failures() + without.failures()));
  }
}
