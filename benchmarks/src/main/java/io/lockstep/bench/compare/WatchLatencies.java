package io.lockstep.bench.compare;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Locale;
import org.HdrHistogram.Histogram;

/**
 * Writes a key at a fixed rate while many clients watch it. Each value is the time at which it was
 * sent. Owned by the event loop.
 */
final class WatchLatencies {
  static final int WATCHERS = 1_000;

  private static final int LAST_EVENTS_MILLIS = 2_000;
  private static final long HIGHEST_MICROS = 60_000_000;

  private final Vertx vertx;
  private final ClusterClient writer;
  private final int seconds;
  private final int writes;
  private final Histogram latencies = new Histogram(HIGHEST_MICROS, 3);
  private final Promise<Result> done = Promise.promise();
  private int written;
  private long eventsInTime;
  private Future<Void> lastWrite = Future.succeededFuture();

  /** Values that were sent earlier do not count. */
  private long beginNanos = Long.MAX_VALUE;

  /**
   * The result of a run.
   *
   * @param latencies of all events that arrived, in microseconds
   * @param eventsPerSecond without the events that arrived after the time of the run
   * @param expected the number of events if each watcher gets each write
   */
  record Result(Histogram latencies, double eventsPerSecond, long expected) {
    double millis(double percentile) {
      return latencies.getValueAtPercentile(percentile) / 1e3;
    }

    String details() {
      return String.format(
          Locale.ROOT,
          "p50 %.1f ms, %,d of %,d events",
          millis(50),
          latencies.getTotalCount(),
          expected);
    }
  }

  private WatchLatencies(Vertx vertx, ClusterClient writer, int writesPerSecond, int seconds) {
    this.vertx = vertx;
    this.writer = writer;
    this.seconds = seconds;
    this.writes = seconds * writesPerSecond;
  }

  /** Call on the event loop. */
  static Future<Result> measure(
      Vertx vertx,
      ClusterClient writer,
      List<ClusterClient> watchers,
      int writesPerSecond,
      int seconds) {
    WatchLatencies run = new WatchLatencies(vertx, writer, writesPerSecond, seconds);
    return writer
        .publish("0")
        .compose(
            ignored ->
                Future.all(watchers.stream().map(client -> client.watch(run::delivered)).toList()))
        .compose(
            ignored -> {
              run.beginNanos = System.nanoTime();
              vertx.setPeriodic(1_000 / writesPerSecond, run::write);
              return run.done.future();
            });
  }

  private void write(long timer) {
    if (written++ < writes) {
      // The writer sends one request at a time. The latency includes the time that a write waits.
      String now = Long.toString(System.nanoTime());
      lastWrite =
          lastWrite.compose(ignored -> isOver() ? Future.succeededFuture() : writer.publish(now));
    } else {
      vertx.cancelTimer(timer);
      lastWrite
          .compose(ignored -> vertx.timer(LAST_EVENTS_MILLIS))
          .map(
              ignored ->
                  new Result(latencies, (double) eventsInTime / seconds, (long) writes * WATCHERS))
          .onComplete(done);
    }
  }

  /** A product that has fallen behind does not get the remaining writes. */
  private boolean isOver() {
    return System.nanoTime() - beginNanos > (seconds * 1_000L + LAST_EVENTS_MILLIS) * 1_000_000;
  }

  private void delivered(String value) {
    long sentNanos = Long.parseLong(value);
    if (sentNanos >= beginNanos) {
      long now = System.nanoTime();
      latencies.recordValue(Math.min(HIGHEST_MICROS, (now - sentNanos) / 1_000));
      eventsInTime += now - beginNanos <= seconds * 1_000_000_000L ? 1 : 0;
    }
  }
}
