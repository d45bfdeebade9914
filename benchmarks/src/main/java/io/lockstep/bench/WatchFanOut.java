package io.lockstep.bench;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.HdrHistogram.Histogram;

/**
 * Writes one key at a fixed rate while many clients watch it. Further watches observe other keys.
 * Each value contains the due time of its put, and latencies count from that time. Every watcher
 * must receive every value.
 */
final class WatchFanOut {
  private static final long HIGHEST_MICROS = 60_000_000;
  private static final int WATCHES_PER_CONNECTION = 1_000;

  /** The text that precedes the due time in a watch event. */
  private static final String VALUE = "\"value\":\"due-";

  private final Vertx vertx;
  private final Plan plan;
  private final ConnectionOpener opener;
  private final Histogram deliveries = new Histogram(HIGHEST_MICROS, 3);
  private final Histogram puts = new Histogram(HIGHEST_MICROS, 3);
  private final Promise<String> done = Promise.promise();
  private final List<BenchConnection> writers = new ArrayList<>();

  /**
   * The end of the warm-up; puts due before it are not measured. Set when all watches have begun.
   */
  private long measureNanos = Long.MAX_VALUE;

  private long sent;
  private long answered;
  private long delivered;
  private int synced;
  private int otherStreams;
  private long firstNanos = Long.MAX_VALUE;
  private long lastNanos;

  /**
   * The parameters of a run.
   *
   * @param watchers the number of clients that watch the key, with a connection each
   * @param others the number of watches of other keys, rounded up to a multiple of 1,000, because
   *     each connection carries 1,000 watches
   * @param putsPerSecond the rate of writes to the key
   * @param warmupSeconds the time before the measurement
   * @param seconds the time of the measurement
   */
  record Plan(int watchers, int others, int putsPerSecond, int warmupSeconds, int seconds) {
    long puts() {
      return (long) putsPerSecond * seconds;
    }
  }

  private WatchFanOut(Vertx vertx, ConnectionOpener opener, Plan plan) {
    this.vertx = vertx;
    this.plan = plan;
    this.opener = opener;
  }

  /** Runs the scenario and returns the result line. Call on the event loop. */
  static Future<String> run(Vertx vertx, ConnectionOpener opener, Plan plan) {
    WatchFanOut run = new WatchFanOut(vertx, opener, plan);
    return run.opener
        .open(8)
        .compose(
            writers -> {
              run.writers.addAll(writers);
              return run.opener.open(connections(plan.others()));
            })
        .compose(
            others -> {
              run.watchOthers(others);
              return run.opener.open(plan.watchers());
            })
        .compose(
            watchers -> {
              watchers.forEach(run::watch);
              run.beginWhenSynced();
              return run.done.future();
            });
  }

  private static int connections(int watches) {
    return (watches + WATCHES_PER_CONNECTION - 1) / WATCHES_PER_CONNECTION;
  }

  private void watchOthers(List<BenchConnection> connections) {
    for (int c = 0; c < connections.size(); c++) {
      StringBuilder body = new StringBuilder("{\"watches\":[");
      for (int i = 0; i < WATCHES_PER_CONNECTION; i++) {
        int number = c * WATCHES_PER_CONNECTION + i;
        body.append(i == 0 ? "" : ",").append("{\"id\":\"").append(number);
        body.append("\",\"key\":\"other/").append(number).append("\"}");
      }
      connections.get(c).stream("POST", "/v1/watch", body.append("]}").toString(), piece -> {})
          .onSuccess(begun -> otherStreams++)
          .onFailure(done::tryFail);
    }
  }

  private void watch(BenchConnection connection) {
    Reader reader = new Reader();
    connection.stream("GET", "/v1/watch/bench/watched?initial=true", "", reader::accept)
        .onFailure(done::tryFail);
  }

  private void beginWhenSynced() {
    vertx.setPeriodic(
        50,
        timer -> {
          if (synced == plan.watchers() && otherStreams == connections(plan.others())) {
            vertx.cancelTimer(timer);
            long beginNanos = System.nanoTime();
            measureNanos = beginNanos + plan.warmupSeconds() * 1_000_000_000L;
            long total = (long) plan.putsPerSecond() * plan.warmupSeconds() + plan.puts();
            Schedule schedule = new Schedule(beginNanos, plan.putsPerSecond(), total);
            vertx.setPeriodic(1, each -> putDue(each, schedule));
          }
        });
  }

  private void putDue(long timer, Schedule schedule) {
    if (!schedule.release(this::put)) {
      vertx.cancelTimer(timer);
      // The last events have five seconds to arrive.
      vertx.setTimer(5_000, ignored -> done.tryComplete(result()));
    }
  }

  private void put(long dueNanos) {
    writers
        .get((int) (sent++ % writers.size()))
        .send("PUT", "/v1/kv/bench/watched", "due-" + dueNanos, a -> answered(a, dueNanos));
  }

  private void answered(RawResponse answer, long dueNanos) {
    if (!answer.succeeded()) {
      done.tryFail("a put returned " + answer.status() + " " + answer.body());
    }
    if (dueNanos < measureNanos) {
      return;
    }
    answered++;
    puts.recordValue(Math.min(HIGHEST_MICROS, (System.nanoTime() - dueNanos) / 1_000));
  }

  private void delivered(long dueNanos) {
    long now = System.nanoTime();
    delivered++;
    firstNanos = Math.min(firstNanos, now);
    lastNanos = Math.max(lastNanos, now);
    deliveries.recordValue(Math.min(HIGHEST_MICROS, (now - dueNanos) / 1_000));
  }

  /** Finds the values in a stream of lines, which arrive in pieces. */
  private final class Reader {
    private String incompleteLine = "";
    private boolean isSynced;

    void accept(Buffer piece) {
      String text = incompleteLine + piece.toString(StandardCharsets.ISO_8859_1);
      int end = text.lastIndexOf('\n') + 1;
      incompleteLine = text.substring(end);
      if (!isSynced && text.indexOf("synced") >= 0) {
        isSynced = true;
        synced++;
      }
      for (int at = text.indexOf(VALUE); at >= 0 && at < end; at = text.indexOf(VALUE, at + 1)) {
        int from = at + VALUE.length();
        long dueNanos = Long.parseLong(text, from, text.indexOf('"', from), 10);
        if (dueNanos >= measureNanos) {
          delivered(dueNanos);
        }
      }
    }
  }

  private String result() {
    return String.format(
        Locale.ROOT,
        "WATCH watchers=%d others=%d puts/s=%d answered=%d of %d put p50=%.2fms p99=%.2fms"
            + " deliveries=%d of %d deliveries/s=%.0f p50=%.2fms p99=%.2fms max=%.2fms",
        plan.watchers(),
        plan.others(),
        plan.putsPerSecond(),
        answered,
        plan.puts(),
        puts.getValueAtPercentile(50) / 1e3,
        puts.getValueAtPercentile(99) / 1e3,
        delivered,
        plan.puts() * plan.watchers(),
        delivered == 0 ? 0.0 : delivered / ((lastNanos - firstNanos) / 1e9),
        deliveries.getValueAtPercentile(50) / 1e3,
        deliveries.getValueAtPercentile(99) / 1e3,
        deliveries.getMaxValue() / 1e3);
  }
}
