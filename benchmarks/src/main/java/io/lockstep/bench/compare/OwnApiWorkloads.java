package io.lockstep.bench.compare;

import io.lockstep.bench.client.ClusterClient;
import io.lockstep.bench.cluster.LockstepZookeeperCluster;
import io.lockstep.bench.cluster.RunningCluster;
import io.lockstep.bench.cluster.RunningCluster.Clients;
import io.lockstep.bench.load.Measurement;
import io.lockstep.bench.load.OperationLoop.Plan;
import io.vertx.core.Future;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The workloads over HTTP and JSON for Lockstep and etcd, and over ZooKeeper's own protocol. */
record OwnApiWorkloads(RunningCluster running, PythonLibraries python) implements Workloads {
  private static final int LARGE_VALUE_BYTES = 64 * 1_024;
  private static final int WATCHERS = 1_000;

  /** A high percentile at a low rate needs more time for the same precision. */
  private static final int PERCENTILE_TIME_FACTOR = 2;

  @Override
  public String column() {
    return running.cluster.product();
  }

  @Override
  public @Nullable Workload create(Work work) {
    boolean hasStaleReads = !(running.cluster instanceof LockstepZookeeperCluster);
    return switch (work) {
      case PUT -> clients(64, ClusterClient::put);
      case PUT_256 -> clients(256, ClusterClient::put);
      case PUT_1 -> clients(1, ClusterClient::put);
      case PUT_RATE -> fixedRate();
      case GET -> clients(64, ClusterClient::get);
      case GET_256 -> clients(256, ClusterClient::get);
      case STALE_GET -> hasStaleReads ? clients(64, ClusterClient::staleGet) : null;
      case MIX -> clients(64, mixed());
      case LOCK_1 -> clients(1, client -> client.lock(Workloads.ownLock(client)));
      case LOCKS -> clients(64, client -> client.lock(Workloads.ownLock(client)));
      case ONE_LOCK -> clients(16, client -> client.lock("shared"));
      case ETCD_LOCK_1 -> clients(1, client -> client.lockAsEtcd(Workloads.ownLock(client)));
      case ETCD_LOCKS -> clients(64, client -> client.lockAsEtcd(Workloads.ownLock(client)));
      case ETCD_ONE_LOCK -> clients(16, client -> client.lockAsEtcd("shared"));
      case PYTHON_LOCK_1 -> python.create(running, 1, 1);
      case PYTHON_LOCKS -> python.create(running, 64, 64);
      case PYTHON_ONE_LOCK -> python.create(running, 16, 1);
      case RENEWALS -> renewals(ClusterClient::renew, 1);
      case BULK_RENEWALS ->
          renewals(ClusterClient::renewInBulk, running.cluster.leasesPerRequest());
      case WATCHES -> watches(10, PERCENTILE_TIME_FACTOR);
      case EVENTS -> watches(100, 1);
      case FOLLOWER_WATCH -> watchAtFollower();
      case PUT_LARGE -> largePuts();
      default -> throw new IllegalArgumentException(work + " is not measured in turns");
    };
  }

  private Workload clients(int count, Function<ClusterClient, Future<Void>> operation) {
    Clients clients = running.connect(Math.max(count, running.cluster.nodes()));
    return count == 1
        ? oneAtATime(clients.all, operation, clients::close)
        : Workload.closedLoop(running, clients.all, operation, clients::close);
  }

  private Workload largePuts() {
    Clients clients = running.connect(64, LARGE_VALUE_BYTES, running.allNodes());
    return Workload.closedLoop(running, clients.all, ClusterClient::put, clients::close);
  }

  private @Nullable Workload renewals(Function<ClusterClient, Future<Void>> request, int leases) {
    if (running.cluster.leasesPerRequest() == 0) {
      return null;
    }
    Clients clients = running.connect(64);
    // The first request of a client creates its leases.
    running.await(() -> Future.all(clients.all.stream().map(request).toList()));
    return Workload.closedLoop(running, clients.all, request, clients::close).inBulksOf(leases);
  }

  private Workload fixedRate() {
    Clients clients = running.connect(64);
    return new Workload(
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

  private Workload watches(int writesPerSecond, int timeFactor) {
    return watches(running.connect(1), running.connect(WATCHERS), writesPerSecond, timeFactor);
  }

  /** The writer uses the leader, so that only the watch waits for a commit at the follower. */
  private Workload watchAtFollower() {
    int leader;
    try {
      leader = running.leader();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    int follower = (leader + 1) % running.cluster.nodes();
    return watches(
        running.connect(1, RunningCluster.VALUE_BYTES, List.of(leader)),
        running.connect(1, RunningCluster.VALUE_BYTES, List.of(follower)),
        /* writesPerSecond= */ 200,
        PERCENTILE_TIME_FACTOR);
  }

  private Workload watches(Clients writer, Clients watchers, int writesPerSecond, int timeFactor) {
    WatchLatencies watches =
        new WatchLatencies(running.vertx, writer.all.getFirst(), running.nodes::cpuMicros);
    running.await(() -> watches.watch(watchers.all));
    return new Workload(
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
