package io.lockstep.bench;

import io.lockstep.bench.client.ClusterClient;
import io.lockstep.bench.client.HttpCalls;
import io.lockstep.bench.cluster.Cluster;
import io.lockstep.bench.cluster.EtcdCluster;
import io.lockstep.bench.cluster.LockstepCluster;
import io.lockstep.bench.cluster.RunningCluster;
import io.lockstep.bench.cluster.RunningCluster.Clients;
import io.lockstep.bench.compare.Figure;
import io.lockstep.bench.load.IdLoop;
import io.lockstep.bench.load.Measurement;
import io.lockstep.bench.load.OperationLoop.Plan;
import io.lockstep.client.Lockstep;
import io.lockstep.client.SnowflakeGenerator;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures how fast each product hands out unique ids. One cluster runs at a time. */
@Command(
    name = "ids",
    mixinStandardHelpOptions = true,
    description =
        "Measures single ids and the Java generators, beside a counter on etcd and sequential"
            + " nodes on ZooKeeper.")
final class IdsCommand implements Callable<Integer> {
  private static final int CLIENTS = 64;
  private static final int IDS_IN_BATCH = 1_000;
  private static final List<Integer> BLOCK_SIZES = List.of(1_000, 100_000);
  private static final int SHORT_WARMUP_SECONDS = 1;

  @Mixin private ClusterOptions options = new ClusterOptions();

  @Option(names = "--etcd", description = "the program (default: etcd)")
  private String etcd = "etcd";

  @Option(
      names = "--seconds",
      converter = Positive.class,
      description = "for each row (default: 5)")
  private int seconds = 5;

  private long failures;

  @Override
  public Integer call() throws IOException {
    options.begin();
    LockstepCluster lockstep = options.lockstep(Cluster.NODES);
    try (RunningCluster running = RunningCluster.start(lockstep, options.data())) {
      measureSingleIds(running, "a sequence over HTTP");
      measureBatches(running, lockstep);
      measureGenerators(lockstep);
    }
    EtcdCluster etcdCluster = options.etcd(etcd, Cluster.NODES);
    measurePeer(etcdCluster, "a counter by CAS over HTTP");
    measurePeer(options.zookeeper(Cluster.NODES), "sequential nodes");
    return failures == 0 ? 0 : 1;
  }

  private void measurePeer(Cluster cluster, String method) throws IOException {
    if (options.canStart(cluster)) {
      try (RunningCluster running = RunningCluster.start(cluster, options.data())) {
        measureSingleIds(running, method);
      }
    }
  }

  /** Clients that compete for a counter by CAS can be slower than one, so both counts run. */
  private void measureSingleIds(RunningCluster running, String method) throws IOException {
    String row = running.cluster.product() + ", " + method + ": ids per second, ";
    int warmup = running.cluster.runsOnJvm() ? options.warmup() : SHORT_WARMUP_SECONDS;
    try (Clients clients = running.connect(CLIENTS)) {
      report(row + CLIENTS + " clients", clients.repeat(ClusterClient::nextId, warmup, seconds));
    }
    try (Clients one = running.connect(1, RunningCluster.VALUE_BYTES, List.of(running.leader()))) {
      report(
          row + "1 client at the leader",
          one.repeat(ClusterClient::nextId, SHORT_WARMUP_SECONDS, seconds));
    }
  }

  private void measureBatches(RunningCluster running, LockstepCluster cluster) {
    List<HttpCalls> clients =
        running.open(CLIENTS, i -> cluster.open(running.vertx, i % cluster.nodes()));
    String path = "/v1/ids/bench:next?count=" + IDS_IN_BATCH;
    Plan<HttpCalls> plan =
        new Plan<>(
            clients,
            calls -> calls.send("POST", path, "").mapEmpty(),
            0,
            SHORT_WARMUP_SECONDS,
            seconds);
    String row =
        String.format(
            Locale.ROOT,
            "Lockstep: requests for %,d ids per second, %d clients",
            IDS_IN_BATCH,
            CLIENTS);
    report(row, running.measure(plan));
  }

  private void measureGenerators(Cluster cluster) {
    List<String> endpoints =
        cluster.clientPorts().stream().map(port -> "http://127.0.0.1:" + port).toList();
    try (Lockstep client = Lockstep.builder().endpoints(endpoints).build()) {
      for (int size : BLOCK_SIZES) {
        measureGenerator(
            String.format(Locale.ROOT, "a Java generator with blocks of %,d", size),
            client.ids().generator("blocks", size)::next);
      }
      try (SnowflakeGenerator snowflake =
          client.ids().snowflake("bench", Instant.parse("2025-01-01T00:00:00Z"))) {
        measureGenerator("a Snowflake generator", snowflake::next);
      }
    }
  }

  private void measureGenerator(String name, LongSupplier generator) {
    IdLoop loop = new IdLoop(generator, System::nanoTime);
    loop.perSecond(Duration.ofSeconds(SHORT_WARMUP_SECONDS));
    Figure figure = new Figure(loop.perSecond(Duration.ofSeconds(seconds)), "");
    options.print("Lockstep, " + name + ": ids per second, 1 thread: " + figure);
  }

  private void report(String row, Measurement result) {
    options.print(row + ": " + Figure.perSecond(result));
    failures += result.failures();
  }
}
