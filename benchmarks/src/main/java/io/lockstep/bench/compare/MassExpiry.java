package io.lockstep.bench.compare;

import io.lockstep.bench.client.ClusterClient;
import io.lockstep.bench.client.HttpCalls;
import io.lockstep.bench.cluster.LockstepCluster;
import io.lockstep.bench.cluster.RunningCluster;
import io.lockstep.bench.cluster.RunningCluster.Clients;
import io.lockstep.bench.load.Measurement;
import io.lockstep.bench.load.OperationLoop;
import io.lockstep.bench.load.OperationLoop.Plan;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Lets many leases with a key each expire at one deadline, and measures puts and linearizable gets
 * at a fixed rate from then until no node has such a key. Blocks the calling thread.
 */
final class MassExpiry {
  private static final int REQUESTS_PER_SECOND = 500;
  private static final int CLIENTS = 256;
  private static final int CREATING_CLIENTS = 4;
  private static final int LEASES_PER_TRANSACTION = 100;
  private static final int WARMUP_SECONDS = 2;
  private static final int SECONDS_MAX = 60;
  private static final long POLL_MILLIS = 50;

  private final LockstepCluster cluster;
  private final RunningCluster running;
  private final int leases;
  private final long deadlineNanos;
  private int requested;

  /** The cluster must have the keys that the clients read. */
  MassExpiry(LockstepCluster cluster, RunningCluster running, int leases) {
    this.cluster = cluster;
    this.running = running;
    this.leases = leases;
    // Allows a tenth of a millisecond for the creation of each lease.
    this.deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(5_000 + leases / 10);
  }

  void measure(Report report) throws IOException {
    long otherKeys =
        running.await(() -> cluster.open(running.vertx, 0).compose(MassExpiry::keysOnce));
    List<HttpCalls> creators = running.open(CREATING_CLIENTS, i -> cluster.open(running.vertx, 0));
    running.await(() -> Future.all(creators.stream().map(this::createLeases).toList()));
    if (millisLeft() < WARMUP_SECONDS * 1_000) {
      throw new IOException("the leases were created too slowly to expire at one deadline");
    }
    // A node closes a new connection that sends no request within ten seconds.
    running.pause(millisLeft() - WARMUP_SECONDS * 1_000 - 1_000);
    List<HttpCalls> nodes =
        running.open(cluster.nodes(), node -> cluster.open(running.vertx, node));
    try (Clients clients = running.connect(CLIENTS)) {
      running.pause(millisLeft() - WARMUP_SECONDS * 1_000);
      Measurement others = running.await(() -> requestUntilGone(clients.all, nodes, otherKeys));
      if (others.seconds() >= SECONDS_MAX) {
        throw new IOException("keys are left " + SECONDS_MAX + " s after their leases expired");
      }
      report.add(Work.EXPIRY, cluster.product(), Figure.millis(others, 99));
      report.add(Work.EXPIRY_MAX, cluster.product(), new Figure(others.millis(100), ""));
      report.add(Work.EXPIRY_TIME, cluster.product(), new Figure(others.seconds(), ""));
    } finally {
      creators.forEach(HttpCalls::close);
      nodes.forEach(HttpCalls::close);
    }
  }

  private long millisLeft() {
    return TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
  }

  /** A put with a TTL creates a lease for its key. */
  private Future<Void> createLeases(HttpCalls calls) {
    int first = requested;
    requested = Math.min(leases, first + LEASES_PER_TRANSACTION);
    if (first == leases || millisLeft() < WARMUP_SECONDS * 1_000) {
      return Future.succeededFuture();
    }
    String rest = "\",\"value\":\"x\",\"ttl\":\"" + millisLeft() + "ms\"}";
    String puts =
        IntStream.range(first, requested)
            .mapToObj(key -> "{\"put\":\"leased/" + key + rest)
            .collect(Collectors.joining(",", "{\"then\":[", "]}"));
    return calls.send("POST", "/v1/txn", puts).compose(ignored -> createLeases(calls));
  }

  private Future<Measurement> requestUntilGone(
      List<ClusterClient> clients, List<HttpCalls> nodes, long otherKeys) {
    Future<?> gone =
        running
            .vertx
            .timer(WARMUP_SECONDS * 1_000 + POLL_MILLIS)
            .compose(ignored ->
                Future.all(nodes.stream().map(node -> awaitKeys(node, otherKeys)).toList()));
    int[] count = {0};
    Plan<ClusterClient> plan =
        new Plan<>(
            clients,
            client -> count[0]++ % 2 == 0 ? client.put() : client.get(),
            REQUESTS_PER_SECOND,
            WARMUP_SECONDS,
            SECONDS_MAX);
    return OperationLoop.runUntil(running.vertx, plan, running.nodes::cpuMicros, gone)
        .compose(result ->
            gone.failed() ? Future.failedFuture(gone.cause()) : Future.succeededFuture(result));
  }

  private Future<Void> awaitKeys(HttpCalls node, long atMost) {
    return keys(node)
        .compose(keys ->
            keys <= atMost
                ? Future.succeededFuture()
                : running.vertx.timer(POLL_MILLIS).compose(ignored -> awaitKeys(node, atMost)));
  }

  private static Future<Long> keysOnce(HttpCalls node) {
    return keys(node).onComplete(ignored -> node.close());
  }

  private static Future<Long> keys(HttpCalls node) {
    return node.send("GET", "/v1/cluster", "")
        .map(state -> state.json().findValue("keys").asLong());
  }
}
