package io.lockstep.bench.compare;

import io.lockstep.bench.compare.OperationLoop.Plan;
import io.lockstep.bench.compare.RunningCluster.Clients;
import io.vertx.core.Future;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Creates the workloads of a running cluster. Blocks the calling thread. */
final class Workloads {
  private static final int LARGE_VALUE_BYTES = 64 * 1_024;

  /** A JVM compiles the code of a new kind of request for about this long. */
  private static final int FIRST_USE_SECONDS = 12;

  /** A high percentile at a low rate needs more time for the same precision. */
  private static final int PERCENTILE_TIME_FACTOR = 2;

  private final RunningCluster running;
  private final Set<Work> warmedUp = EnumSet.noneOf(Work.class);

  Workloads(RunningCluster running) {
    this.running = running;
  }

  /** Connects the clients. Returns null if the product has nothing like this work. */
  @Nullable Workload create(Work work) {
    switch (work) {
      case GET, GET_256, GET_CPU, STALE_GET, MIX -> warmUpOnce(Work.GET, ClusterClient::get);
      case LOCK_1, LOCKS, ONE_LOCK -> warmUpOnce(Work.LOCKS, lockWithSomeWaiters());
      default -> {} // The cluster has had puts, and the other works need little other code.
    }
    return switch (work) {
      case PUT -> throughput(64, ClusterClient::put);
      case PUT_256 -> throughput(256, ClusterClient::put);
      case PUT_1 -> oneAtATime(ClusterClient::put);
      case PUT_RATE -> fixedRate();
      case GET -> throughput(64, ClusterClient::get);
      case GET_256 -> throughput(256, ClusterClient::get);
      case GET_CPU -> processorTimeOfGets();
      case STALE_GET -> throughput(64, ClusterClient::staleGet);
      case MIX -> throughput(64, mixed());
      case LOCK_1 -> oneAtATime(Workloads::ownLock);
      case LOCKS -> throughput(64, Workloads::ownLock);
      case ONE_LOCK -> throughput(16, client -> client.lock("shared"));
      case RENEWALS -> renewals(ClusterClient::renew, 1);
      case BULK_RENEWALS ->
          renewals(ClusterClient::renewInBulk, running.cluster.leasesPerRequest());
      case WATCHES -> watches(10, PERCENTILE_TIME_FACTOR, Workload::ofMedianP99);
      case EVENTS -> watches(100, 1, (run, close) -> Workload.of(run, Figure::perSecond, close));
      case PUT_LARGE ->
          closedLoop(
              running.connect(64, LARGE_VALUE_BYTES, running.allNodes()),
              ClusterClient::put,
              Figure::perSecond);
      case FRESH, FAILOVER, RESTART, MEMORY ->
          throw new IllegalArgumentException(work + " needs a new cluster");
    };
  }

  private void warmUpOnce(Work work, Function<ClusterClient, Future<Void>> operation) {
    if (warmedUp.add(work)) {
      try (Clients clients = running.connect(64)) {
        clients.repeat(operation, 0, FIRST_USE_SECONDS);
      }
    }
  }

  /** Most clients get their lock at once, and some wait for it. */
  private static Function<ClusterClient, Future<Void>> lockWithSomeWaiters() {
    int[] count = {0};
    return client -> client.lock("warm-" + count[0]++ % 64);
  }

  private Workload throughput(int count, Function<ClusterClient, Future<Void>> operation) {
    return closedLoop(running.connect(count), operation, Figure::perSecond);
  }

  private static Workload closedLoop(
      Clients clients,
      Function<ClusterClient, Future<Void>> operation,
      Function<Measurement, Figure> figure) {
    return Workload.of(seconds -> clients.repeat(operation, 0, seconds), figure, clients::close);
  }

  /** The gRPC client may limit etcd's rate, so only the processor time is compared. */
  private Workload processorTimeOfGets() {
    Function<Measurement, Figure> figure =
        result -> new Figure(result.cpuMicros(), "gets per second: " + Figure.perSecond(result));
    if (!(running.cluster instanceof EtcdCluster)) {
      return closedLoop(running.connect(64), ClusterClient::get, figure);
    }
    EtcdGrpcClient grpc =
        running.await(() -> Future.succeededFuture(new EtcdGrpcClient(running.vertx)));
    List<Integer> ports =
        IntStream.range(0, 64).mapToObj(i -> EtcdCluster.clientPort(i % Cluster.NODES)).toList();
    return Workload.of(
        seconds -> running.measure(new Plan<>(ports, grpc::get, 0, 0, seconds)),
        figure,
        () -> running.await(grpc::close));
  }

  private @Nullable Workload renewals(Function<ClusterClient, Future<Void>> request, int leases) {
    if (running.cluster.leasesPerRequest() == 0) {
      return null;
    }
    Clients clients = running.connect(64);
    // The first request of a client creates its leases.
    running.await(() -> Future.all(clients.all.stream().map(request).toList()));
    return closedLoop(
        clients,
        request,
        result -> new Figure(result.perSecond() * leases, Figure.perSecond(result).details()));
  }

  /** Uses the nodes in turn, so that the result does not depend on which one is the leader. */
  private Workload oneAtATime(Function<ClusterClient, Future<Void>> operation) {
    Clients clients = running.connect(running.cluster.nodes());
    int[] count = {0};
    Function<ClusterClient, Future<Void>> atNextNode =
        ignored -> operation.apply(clients.all.get(count[0]++ % clients.all.size()));
    return Workload.of(
        seconds ->
            running.measure(new Plan<>(clients.all.subList(0, 1), atNextNode, 0, 0, seconds)),
        result -> Figure.millis(result, 50),
        clients::close);
  }

  private Workload fixedRate() {
    Clients clients = running.connect(64);
    return Workload.ofMedianP99(
        seconds ->
            running.measure(
                new Plan<>(
                    clients.all, ClusterClient::put, 1_000, 0, seconds * PERCENTILE_TIME_FACTOR)),
        clients::close);
  }

  private static Function<ClusterClient, Future<Void>> mixed() {
    int[] count = {0};
    return client -> count[0]++ % 10 == 0 ? client.put() : client.get();
  }

  private static Future<Void> ownLock(ClusterClient client) {
    return client.lock("own-" + System.identityHashCode(client));
  }

  private Workload watches(
      int writesPerSecond,
      int timeFactor,
      BiFunction<IntFunction<Measurement>, Runnable, Workload> factory) {
    Clients writer = running.connect(1);
    WatchLatencies watches =
        new WatchLatencies(running.vertx, writer.all.getFirst(), running.nodes::cpuMicros);
    Clients watchers = running.connect(WatchLatencies.WATCHERS);
    running.await(() -> watches.watch(watchers.all));
    return factory.apply(
        seconds ->
            running.await(
                () -> watches.measure(writesPerSecond, seconds * timeFactor).recover(this::failed)),
        () -> {
          watchers.close();
          writer.close();
        });
  }

  /** Adds the product's name to a failure, because the products take turns. */
  private Future<Measurement> failed(Throwable cause) {
    String message = running.cluster.product() + ": " + cause.getMessage();
    return Future.failedFuture(new IllegalStateException(message, cause));
  }
}
