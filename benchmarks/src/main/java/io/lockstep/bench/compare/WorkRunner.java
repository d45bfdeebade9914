package io.lockstep.bench.compare;

import io.lockstep.bench.compare.OperationLoop.Measurement;
import io.lockstep.bench.compare.OperationLoop.Plan;
import io.lockstep.bench.compare.RunningCluster.Clients;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Gives a running cluster one kind of work after another. Blocks the calling thread. */
final class WorkRunner {
  private static final int LARGE_VALUE_BYTES = 64 * 1_024;
  private static final int WARMUP_SECONDS = 3;

  /** A JVM compiles the code of a new kind of request for about this long. */
  private static final int FIRST_USE_SECONDS = 15;

  private static final int FRESH_SECONDS = 50;
  private static final int KEYS_AT_RESTART = 1_000_000;

  private final RunningCluster running;
  private final int seconds;
  private final Set<Work> warmedUp = EnumSet.noneOf(Work.class);

  WorkRunner(RunningCluster running, int seconds) {
    this.running = running;
    this.seconds = seconds;
  }

  /** Returns null if the product has nothing like this work. */
  @Nullable Figure run(Work work) throws IOException {
    switch (work) {
      case GET, GET_256, GET_CPU, STALE_GET, MIX -> warmUpOnce(Work.GET, ClusterClient::get);
      case LOCK_1, LOCKS, ONE_LOCK -> warmUpOnce(Work.LOCKS, lockWithSomeWaiters());
      default -> {} // The cluster has had puts, and renewals need little other code.
    }
    return switch (work) {
      case FRESH -> fresh();
      case PUT -> throughput(64, ClusterClient::put);
      case PUT_256 -> throughput(256, ClusterClient::put);
      case PUT_1 -> oneAtATime(ClusterClient::put);
      case PUT_RATE -> fixedRate();
      case GET -> throughput(64, ClusterClient::get);
      case GET_256 -> throughput(256, ClusterClient::get);
      case GET_CPU -> processorTimeOfGets();
      case STALE_GET -> throughput(64, ClusterClient::staleGet);
      case MIX -> throughput(64, mixed());
      case LOCK_1 -> oneAtATime(WorkRunner::ownLock);
      case LOCKS -> throughput(64, WorkRunner::ownLock);
      case ONE_LOCK -> throughput(16, client -> client.lock("shared"));
      case RENEWALS -> renewals(ClusterClient::renew, 1);
      case BULK_RENEWALS ->
          renewals(ClusterClient::renewInBulk, running.cluster.leasesPerRequest());
      case WATCHES -> {
        WatchLatencies.Result result = watches(10);
        yield new Figure(result.millis(99), result.details());
      }
      case EVENTS -> {
        WatchLatencies.Result result = watches(100);
        yield new Figure(result.eventsPerSecond(), result.details());
      }
      case PUT_LARGE -> largeValues();
      case FAILOVER -> failover();
      case RESTART -> restart();
      case MEMORY -> new Figure(running.nodes.memoryMebibytes(), "");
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

  private Figure fresh() {
    Measurement result = running.puts(0, FRESH_SECONDS);
    return new Figure(
        result.perSecond(0, 10),
        String.format(
            Locale.ROOT,
            "%,.0f after 20 s, %,.0f after 40 s",
            result.perSecond(20, 30),
            result.perSecond(40, 50)));
  }

  private Figure throughput(int count, Function<ClusterClient, Future<Void>> operation) {
    try (Clients clients = running.connect(count)) {
      return Figure.perSecond(clients.repeat(operation, WARMUP_SECONDS, seconds));
    }
  }

  /** The gRPC client may limit etcd's rate, so only the processor time is compared. */
  private Figure processorTimeOfGets() {
    Measurement result;
    if (running.cluster instanceof EtcdCluster) {
      EtcdGrpcClient grpc =
          running.await(() -> Future.succeededFuture(new EtcdGrpcClient(running.vertx)));
      List<Integer> ports =
          IntStream.range(0, 64).mapToObj(i -> EtcdCluster.clientPort(i % Cluster.NODES)).toList();
      result = running.measure(new Plan<>(ports, grpc::get, 0, WARMUP_SECONDS, seconds));
      running.await(grpc::close);
    } else {
      try (Clients clients = running.connect(64)) {
        result = clients.repeat(ClusterClient::get, WARMUP_SECONDS, seconds);
      }
    }
    return new Figure(result.cpuMicros(), "gets per second: " + Figure.perSecond(result));
  }

  private @Nullable Figure renewals(Function<ClusterClient, Future<Void>> request, int leases) {
    if (running.cluster.leasesPerRequest() == 0) {
      return null;
    }
    try (Clients clients = running.connect(64)) {
      // The first request of a client creates its leases.
      running.await(() -> Future.all(clients.all.stream().map(request).toList()));
      Figure requests = Figure.perSecond(clients.repeat(request, WARMUP_SECONDS, seconds));
      return new Figure(requests.value() * leases, requests.details());
    }
  }

  /** Uses the nodes in turn, so that the result does not depend on which one is the leader. */
  private Figure oneAtATime(Function<ClusterClient, Future<Void>> operation) {
    try (Clients clients = running.connect(running.cluster.nodes())) {
      int[] count = {0};
      Measurement result =
          running.measure(
              new Plan<>(
                  clients.all.subList(0, 1),
                  ignored -> operation.apply(clients.all.get(count[0]++ % clients.all.size())),
                  0,
                  WARMUP_SECONDS,
                  seconds));
      return new Figure(result.millis(50), Figure.perSecond(result).details());
    }
  }

  private Figure fixedRate() {
    try (Clients clients = running.connect(64)) {
      Measurement result =
          running.measure(
              new Plan<>(clients.all, ClusterClient::put, 1_000, WARMUP_SECONDS, seconds));
      return new Figure(result.millis(99), Figure.perSecond(result).details());
    }
  }

  /** Writes small values again at the end, for the work that follows. */
  private Figure largeValues() {
    Measurement result;
    try (Clients clients = running.connect(64, LARGE_VALUE_BYTES, running.allNodes())) {
      result = clients.repeat(ClusterClient::put, WARMUP_SECONDS, seconds);
    }
    running.puts(0, WARMUP_SECONDS);
    return Figure.perSecond(result);
  }

  private static Function<ClusterClient, Future<Void>> mixed() {
    int[] count = {0};
    return client -> count[0]++ % 10 == 0 ? client.put() : client.get();
  }

  private static Future<Void> ownLock(ClusterClient client) {
    return client.lock("own-" + System.identityHashCode(client));
  }

  private WatchLatencies.Result watches(int writesPerSecond) {
    try (Clients writers = running.connect(1);
        Clients watchers = running.connect(WatchLatencies.WATCHERS)) {
      ClusterClient writer = writers.all.getFirst();
      return running.await(
          () ->
              WatchLatencies.measure(
                  running.vertx, writer, watchers.all, writesPerSecond, seconds));
    }
  }

  /** Measures with clients of the other nodes. The killed node stays down. */
  private Figure failover() throws IOException {
    int leader = running.leader();
    List<Integer> others = new ArrayList<>(running.allNodes());
    others.remove((Integer) leader);
    // An operation may hang until it times out. There are enough clients to begin others meanwhile.
    try (Clients clients = running.connect(512, RunningCluster.VALUE_BYTES, others)) {
      Plan<ClusterClient> plan = new Plan<>(clients.all, ClusterClient::put, 200, 2, 10);
      Measurement result =
          running.await(
              () -> {
                running.vertx.setTimer(4_000, ignored -> running.nodes.kill(leader));
                return OperationLoop.run(running.vertx, plan, () -> 0);
              });
      return new Figure(result.longestGapMillis(), "");
    }
  }

  private Figure restart() throws IOException {
    running.fill(0, KEYS_AT_RESTART);
    return new Figure(running.restart(), "");
  }
}
