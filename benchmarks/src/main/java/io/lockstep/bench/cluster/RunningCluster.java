package io.lockstep.bench.cluster;

import io.lockstep.bench.client.ClusterClient;
import io.lockstep.bench.load.Measurement;
import io.lockstep.bench.load.OperationLoop;
import io.lockstep.bench.load.OperationLoop.Plan;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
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
public final class RunningCluster implements AutoCloseable {
  public static final int VALUE_BYTES = 256;

  /** A million keys with such values fit into the default quota of each product. */
  public static final int FILLED_VALUE_BYTES = 100;

  private static final int CONNECTIONS_AT_ONCE = 50;
  private static final int FILLING_CLIENTS = 32;
  private static final long POLL_MILLIS = 20;
  private static final long IDLE_WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);
  private static final long READY_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);

  public final Cluster cluster;
  public final NodeProcesses nodes;
  public final Vertx vertx =
      Vertx.vertx(new VertxOptions().setPreferNativeTransport(true).setEventLoopPoolSize(1));
  private final Context loop = vertx.getOrCreateContext();
  private final Path directory;
  private long pollMillis = POLL_MILLIS;

  /** Whether the cluster has yet to serve its first client. */
  private volatile boolean isNew = true;

  private RunningCluster(Cluster cluster, NodeProcesses.Launcher launcher, Path directory) {
    this.cluster = cluster;
    this.directory = directory;
    this.nodes = new NodeProcesses(cluster, launcher, directory);
  }

  /** Creates a new folder below {@code data} for the nodes. {@link #restart} starts them. */
  public static RunningCluster create(Cluster cluster, Path data) throws IOException {
    return create(cluster, cluster::command, data);
  }

  /** As {@link #create(Cluster, Path)}, with other commands for the nodes. */
  public static RunningCluster create(Cluster cluster, NodeProcesses.Launcher launcher, Path data)
      throws IOException {
    return new RunningCluster(cluster, launcher, Files.createTempDirectory(data, "bench"));
  }

  /** Starts the nodes in a new folder below {@code data}, and waits until they are ready. */
  public static RunningCluster start(Cluster cluster, Path data) throws IOException {
    return start(cluster, cluster::command, data);
  }

  /** As {@link #start(Cluster, Path)}, with other commands for the nodes. */
  public static RunningCluster start(Cluster cluster, NodeProcesses.Launcher launcher, Path data)
      throws IOException {
    RunningCluster running = create(cluster, launcher, data);
    try {
      running.restart();
      return running;
    } catch (IOException | RuntimeException failed) {
      running.close();
      throw failed;
    }
  }

  /** Kills all nodes and starts them again. Returns the seconds until each has completed a put. */
  public double restart() throws IOException {
    nodes.close();
    return startNodes(allNodes(), client -> client.publish("0"));
  }

  /** Starts one node. Returns the seconds until it serves a linearizable read of a filled key. */
  public double startMember(int node) throws IOException {
    return startNodes(List.of(node), ClusterClient::get);
  }

  private double startNodes(List<Integer> started, Function<ClusterClient, Future<Void>> probe)
      throws IOException {
    long begin = System.nanoTime();
    for (int node : started) {
      nodes.start(node);
    }
    for (int node : started) {
      while (!completes(node, probe)) {
        nodes.requireRunning();
        if (System.nanoTime() - begin > READY_NANOS_MAX) {
          throw new IOException(cluster.product() + " is not ready after five minutes");
        }
        pause(pollMillis);
      }
      isNew = false;
    }
    double seconds = (System.nanoTime() - begin) / 1e9;
    nodes.requireRunning();
    return seconds;
  }

  private boolean completes(int node, Function<ClusterClient, Future<Void>> probe) {
    try {
      await(() ->
          cluster
              .acceptsClients(vertx, node)
              .compose(ignored -> admitClients(node))
              .compose(ignored -> cluster.connect(vertx, node, VALUE_BYTES))
              .compose(client ->
                  probe
                      .apply(client)
                      .timeout(1, TimeUnit.SECONDS)
                      .onComplete(ignored -> client.close()))
              .timeout(2, TimeUnit.SECONDS));
      return true;
    } catch (CompletionException notReady) {
      return false;
    }
  }

  private Future<?> admitClients(int node) {
    return isNew ? cluster.admitClients(vertx, nodes.data(node)) : Future.succeededFuture();
  }

  /** For runs that do not time a start. Frequent probes with TLS would slow the nodes. */
  public void probeRarely() {
    pollMillis = 10 * POLL_MILLIS;
  }

  public void pause(long millis) {
    await(() -> vertx.timer(Math.max(1, millis)));
  }

  /** Waits until the nodes use less than a quarter of a core, but for at most ten seconds. */
  public void awaitIdle() {
    long begin = System.nanoTime();
    long before;
    do {
      before = nodes.cpuMicros();
      pause(400);
    } while (nodes.cpuMicros() - before > 100_000
        && System.nanoTime() - begin < IDLE_WAIT_NANOS_MAX);
  }

  /** Runs a step on the event loop, and waits for its result. A step that throws fails. */
  public <T> T await(Supplier<Future<T>> step) {
    return Future.<T>future(result ->
            loop.runOnContext(ignored ->
                Future.succeededFuture().compose(begun -> step.get()).onComplete(result)))
        .toCompletionStage()
        .toCompletableFuture()
        .join();
  }

  public List<Integer> allNodes() {
    return IntStream.range(0, cluster.nodes()).boxed().toList();
  }

  public int leader() throws IOException {
    for (int node : allNodes()) {
      if (await(() -> cluster.isLeader(vertx, node))) {
        return node;
      }
    }
    throw new IOException(cluster.product() + " has no leader");
  }

  /** Connects the same number of clients to each node. */
  public Clients connect(int count) {
    return connect(count, VALUE_BYTES, allNodes());
  }

  public Clients connect(int count, int valueBytes, List<Integer> to) {
    return connect(count, i -> cluster.connect(vertx, to.get(i % to.size()), valueBytes));
  }

  /** Calls {@code connection} on the event loop, with the number of each client. */
  public Clients connect(int count, IntFunction<Future<ClusterClient>> connection) {
    return new Clients(open(count, connection));
  }

  /** Opens connections of any kind, as {@link #connect(int, IntFunction)} does. */
  public <C> List<C> open(int count, IntFunction<Future<C>> connection) {
    List<C> clients = new ArrayList<>();
    while (clients.size() < count) {
      int from = clients.size();
      List<Future<C>> next =
          await(() -> {
            List<Future<C>> opened =
                IntStream.range(from, Math.min(count, from + CONNECTIONS_AT_ONCE))
                    .mapToObj(connection)
                    .toList();
            return Future.all(opened).map(ignored -> opened);
          });
      next.forEach(client -> clients.add(client.result()));
    }
    return clients;
  }

  /** Connected clients. */
  public final class Clients implements AutoCloseable {
    public final List<ClusterClient> all;

    private Clients(List<ClusterClient> all) {
      this.all = all;
    }

    /** Lets each client repeat {@code operation} as fast as it can. */
    public Measurement repeat(
        Function<ClusterClient, Future<Void>> operation, int warmupSeconds, int seconds) {
      return measure(new Plan<>(all, operation, 0, warmupSeconds, seconds));
    }

    /** Creates the keys with the numbers from {@code first} up to {@code end}, exclusive. */
    public void fill(int first, int end) {
      int[] next = {first};
      await(
          () -> Future.all(all.stream().map(one -> RunningCluster.fill(one, next, end)).toList()));
    }

    @Override
    public void close() {
      await(() -> {
        all.forEach(ClusterClient::close);
        return Future.succeededFuture();
      });
    }
  }

  public Measurement measure(Plan<?> plan) {
    return await(() -> OperationLoop.run(vertx, plan, nodes::cpuMicros));
  }

  /** Measures the puts of 64 clients. */
  public Measurement puts(int warmupSeconds, int seconds) {
    try (Clients clients = connect(64)) {
      return clients.repeat(ClusterClient::put, warmupSeconds, seconds);
    }
  }

  /** Creates the keys that the clients read. Call it before their first put. */
  public void writeAllKeys() {
    fill(0, ClusterClient.KEYS, VALUE_BYTES);
  }

  /** Creates the keys with the numbers from {@code first} up to {@code end}, exclusive. */
  public void fill(int first, int end) {
    fill(first, end, FILLED_VALUE_BYTES);
  }

  /** As {@link #fill(int, int)}, with values of this size. */
  public void fill(int first, int end, int valueBytes) {
    try (Clients clients = connect(FILLING_CLIENTS, valueBytes, allNodes())) {
      clients.fill(first, end);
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
  public static void delete(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
