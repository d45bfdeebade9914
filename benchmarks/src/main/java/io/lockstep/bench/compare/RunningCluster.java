package io.lockstep.bench.compare;

import io.lockstep.bench.MeasurementOptions;
import io.lockstep.bench.compare.OperationLoop.Plan;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A new cluster in a temporary directory, and the event loop of its clients. The methods block the
 * calling thread.
 */
final class RunningCluster implements AutoCloseable {
  static final int VALUE_BYTES = 256;

  /** A million keys with such values fit into the default quota of each product. */
  static final int FILLED_VALUE_BYTES = 100;

  private static final int CONNECTIONS_AT_ONCE = 50;
  private static final int FILLING_CLIENTS = 32;
  private static final long READY_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);

  final Cluster cluster;
  final NodeProcesses nodes;
  final Vertx vertx = MeasurementOptions.vertx();
  private final Context loop = vertx.getOrCreateContext();
  private final Path directory;

  private RunningCluster(Cluster cluster, Path directory) {
    this.cluster = cluster;
    this.directory = directory;
    this.nodes = new NodeProcesses(cluster, directory);
  }

  /** Starts the nodes in a new folder below {@code data}, and waits until they are ready. */
  static RunningCluster start(Cluster cluster, Path data) throws IOException {
    RunningCluster running = new RunningCluster(cluster, Files.createTempDirectory(data, "bench"));
    try {
      running.restart();
      return running;
    } catch (IOException | RuntimeException failed) {
      running.close();
      throw failed;
    }
  }

  /** Kills all nodes and starts them again. Returns the seconds until each has completed a put. */
  double restart() throws IOException {
    nodes.close();
    long begin = System.nanoTime();
    nodes.start();
    for (int node : allNodes()) {
      while (!completesPut(node)) {
        nodes.requireRunning();
        if (System.nanoTime() - begin > READY_NANOS_MAX) {
          throw new IOException(cluster.product() + " is not ready after five minutes");
        }
        await(() -> vertx.timer(50));
      }
    }
    return (System.nanoTime() - begin) / 1e9;
  }

  private boolean completesPut(int node) {
    try {
      await(
          () ->
              cluster
                  .connect(vertx, node, VALUE_BYTES)
                  .timeout(1, TimeUnit.SECONDS)
                  .compose(
                      client ->
                          client
                              .put()
                              .timeout(1, TimeUnit.SECONDS)
                              .onComplete(ignored -> client.close())));
      return true;
    } catch (CompletionException notReady) {
      return false;
    }
  }

  /** Runs a step on the event loop, and waits for its result. A step that throws fails. */
  <T> T await(Supplier<Future<T>> step) {
    return Future.<T>future(
            result ->
                loop.runOnContext(
                    ignored ->
                        Future.succeededFuture().compose(begun -> step.get()).onComplete(result)))
        .toCompletionStage()
        .toCompletableFuture()
        .join();
  }

  List<Integer> allNodes() {
    return IntStream.range(0, cluster.nodes()).boxed().toList();
  }

  int leader() throws IOException {
    for (int node : allNodes()) {
      if (await(() -> cluster.isLeader(vertx, node))) {
        return node;
      }
    }
    throw new IOException(cluster.product() + " has no leader");
  }

  /** Connects the same number of clients to each node. */
  Clients connect(int count) {
    return connect(count, VALUE_BYTES, allNodes());
  }

  Clients connect(int count, int valueBytes, List<Integer> to) {
    return connect(count, i -> cluster.connect(vertx, to.get(i % to.size()), valueBytes));
  }

  /** Calls {@code connection} on the event loop, with the number of each client. */
  Clients connect(int count, IntFunction<Future<ClusterClient>> connection) {
    List<ClusterClient> clients = new ArrayList<>();
    while (clients.size() < count) {
      int from = clients.size();
      List<Future<ClusterClient>> next =
          await(
              () -> {
                List<Future<ClusterClient>> opened =
                    IntStream.range(from, Math.min(count, from + CONNECTIONS_AT_ONCE))
                        .mapToObj(connection)
                        .toList();
                return Future.all(opened).map(ignored -> opened);
              });
      next.forEach(client -> clients.add(client.result()));
    }
    return new Clients(clients);
  }

  /** Connected clients. */
  final class Clients implements AutoCloseable {
    final List<ClusterClient> all;

    private Clients(List<ClusterClient> all) {
      this.all = all;
    }

    /** Lets each client repeat {@code operation} as fast as it can. */
    Measurement repeat(
        Function<ClusterClient, Future<Void>> operation, int warmupSeconds, int seconds) {
      return measure(new Plan<>(all, operation, 0, warmupSeconds, seconds));
    }

    @Override
    public void close() {
      await(
          () -> {
            all.forEach(ClusterClient::close);
            return Future.succeededFuture();
          });
    }
  }

  Measurement measure(Plan<?> plan) {
    return await(() -> OperationLoop.run(vertx, plan, nodes::cpuMicros));
  }

  /** Measures the puts of 64 clients. */
  Measurement puts(int warmupSeconds, int seconds) {
    try (Clients clients = connect(64)) {
      return clients.repeat(ClusterClient::put, warmupSeconds, seconds);
    }
  }

  /** Creates the keys with the numbers from {@code first} up to {@code end}, exclusive. */
  void fill(int first, int end) {
    int[] next = {first};
    try (Clients clients = connect(FILLING_CLIENTS, FILLED_VALUE_BYTES, allNodes())) {
      await(() -> Future.all(clients.all.stream().map(one -> fill(one, next, end)).toList()));
    }
  }

  private static Future<Void> fill(ClusterClient client, int[] next, int end) {
    int first = next[0];
    if (first >= end) {
      return Future.succeededFuture();
    }
    next[0] += ClusterClient.FILLED_AT_ONCE;
    return client.fill(first).compose(ignored -> fill(client, next, end));
  }

  /** Kills the nodes and deletes their data. */
  @Override
  public void close() throws IOException {
    nodes.close();
    vertx.close().toCompletionStage().toCompletableFuture().join();
    delete(directory);
  }

  /** Deletes a folder with all its content. */
  static void delete(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
