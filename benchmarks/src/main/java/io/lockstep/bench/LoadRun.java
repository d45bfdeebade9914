package io.lockstep.bench;

import io.vertx.core.Vertx;
import io.vertx.core.net.NetClientOptions;
import java.util.ArrayDeque;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.HdrHistogram.Histogram;

/**
 * One run of load over keep-alive connections, all owned by one event loop. In a closed loop, each
 * client sends its next request after the last response. In an open loop, requests are due at a
 * fixed rate, and their latency is measured from the due time. So it includes the time that a
 * request waits to be sent while the server stalls.
 */
public final class LoadRun {
  private static final long HIGHEST_MICROS = 60_000_000;

  private final Plan plan;
  private final Vertx vertx;
  private final Histogram latencies = new Histogram(HIGHEST_MICROS, 3);
  private final ServerTimings parts = new ServerTimings();
  private final SortedMap<Integer, Long> statuses = new TreeMap<>();
  private final ArrayDeque<BenchConnection> idle = new ArrayDeque<>();
  private final ArrayDeque<Long> due = new ArrayDeque<>();
  private final CompletableFuture<Result> done = new CompletableFuture<>();
  private long measureNanos;
  private long endNanos;
  private int open;

  /**
   * The parameters of a run.
   *
   * @param ratePerSecond 0 for a closed loop
   * @param warmupSeconds the time before the measurement
   */
  public record Plan(
      List<String> nodes,
      RequestGenerator work,
      int clients,
      int ratePerSecond,
      int warmupSeconds,
      int seconds) {
    public Plan {
      nodes = List.copyOf(nodes);
    }
  }

  /**
   * The result of a run.
   *
   * @param latencies in microseconds, of successful requests
   * @param serverTimings where the nodes spent the time of these requests
   * @param statuses the number of responses by status. Status 0 counts the connections that closed
   *     before a response arrived
   */
  public record Result(
      double perSecond,
      Histogram latencies,
      ServerTimings serverTimings,
      SortedMap<Integer, Long> statuses) {}

  private void send(BenchConnection connection, long dueNanos) {
    connection.send(
        plan.work().next(connection.node()), answer -> answered(connection, dueNanos, answer));
  }

  private void answered(BenchConnection connection, long dueNanos, RawResponse answer) {
    long now = System.nanoTime();
    if (now >= measureNanos && now < endNanos) {
      statuses.merge(answer.status(), 1L, Long::sum);
      if (answer.succeeded()) {
        long micros = Math.min(HIGHEST_MICROS, (now - dueNanos) / 1_000);
        latencies.recordValue(micros);
        parts.record(micros, answer.head());
      }
    }
    if (now >= endNanos) {
      connection.close();
    } else if (plan.ratePerSecond() == 0) {
      send(connection, now);
    } else if (due.isEmpty()) {
      idle.add(connection);
    } else {
      send(connection, due.poll());
    }
  }

  private void closed(BenchConnection connection) {
    if (connection.isWaiting()) {
      statuses.merge(0, 1L, Long::sum);
    }
    open--;
    if (open == 0) {
      finish();
    }
  }

  private LoadRun(Vertx vertx, Plan plan) {
    this.vertx = vertx;
    this.plan = plan;
  }

  /** Runs the plan. Blocks the calling thread, which must not be an event loop. */
  public static Result run(Vertx vertx, NetClientOptions connections, Plan plan) {
    LoadRun run = new LoadRun(vertx, plan);
    vertx
        .getOrCreateContext()
        .runOnContext(
            ignored ->
                new ConnectionOpener(vertx, connections, plan.nodes())
                    .open(plan.clients())
                    .onSuccess(run::begin)
                    .onFailure(run.done::completeExceptionally));
    return run.done.join();
  }

  private void begin(List<BenchConnection> connections) {
    open = connections.size();
    connections.forEach(connection -> connection.onEnd(() -> closed(connection)));
    long startNanos = System.nanoTime();
    measureNanos = startNanos + plan.warmupSeconds() * 1_000_000_000L;
    endNanos = measureNanos + plan.seconds() * 1_000_000_000L;
    if (plan.ratePerSecond() == 0) {
      connections.forEach(connection -> send(connection, startNanos));
    } else {
      idle.addAll(connections);
      Schedule schedule = new Schedule(startNanos, plan.ratePerSecond(), Long.MAX_VALUE);
      vertx.setPeriodic(1, timer -> sendDue(timer, schedule));
    }
    long grace = 1_000L * (plan.warmupSeconds() + plan.seconds()) + 5_000;
    vertx.setTimer(grace, ignored -> connections.forEach(BenchConnection::close));
  }

  private void sendDue(long timer, Schedule schedule) {
    if (System.nanoTime() >= endNanos) {
      vertx.cancelTimer(timer);
      idle.forEach(BenchConnection::close);
      return;
    }
    schedule.release(
        dueNanos -> {
          BenchConnection free = idle.poll();
          if (free == null) {
            due.add(dueNanos);
          } else {
            send(free, dueNanos);
          }
        });
  }

  private void finish() {
    double perSecond = (double) latencies.getTotalCount() / plan.seconds();
    done.complete(new Result(perSecond, latencies, parts, statuses));
  }
}
