package io.lockstep.bench.compare;

import io.lockstep.bench.client.ClusterClient;
import io.lockstep.bench.load.Measurement;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Writes a key at a fixed rate while clients watch it. Each value is the time at which its write
 * was due. Owned by the event loop.
 */
final class WatchLatencies {
  private static final int LAST_EVENTS_SECONDS = 30;

  /** A product that has fallen behind gets no write later than this after the time of a run. */
  private static final long LATE_WRITE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final Vertx vertx;
  private final ClusterClient writer;
  private final LongSupplier cpuMicros;

  /** Fails when a watch ends, also between two runs. */
  private final Promise<Void> watchEnded = Promise.promise();

  private int watcherCount;
  private @Nullable Run run;

  WatchLatencies(Vertx vertx, ClusterClient writer, LongSupplier cpuMicros) {
    this.vertx = vertx;
    this.writer = writer;
    this.cpuMicros = cpuMicros;
  }

  /** Creates the key, and lets the clients watch it. */
  Future<?> watch(List<ClusterClient> watchers) {
    watcherCount = watchers.size();
    return writer
        .publish(Long.toString(System.nanoTime()))
        .compose(ignored ->
            Future.all(
                watchers.stream().map(one -> one.watch(this::delivered, this::ended)).toList()));
  }

  /**
   * Runs until each watcher has the last value. The operations of the result are events, and its
   * failures are the events that a product has left out. The run fails if a watch has ended.
   */
  Future<Measurement> measure(int writesPerSecond, int seconds) {
    Run started = new Run(writesPerSecond * seconds, seconds);
    run = started;
    vertx.setPeriodic(1_000 / writesPerSecond, started::write);
    watchEnded.future().onFailure(started.done::tryFail);
    return started.done.future();
  }

  private void ended(String reason) {
    watchEnded.tryFail("a watch ended: " + reason);
  }

  private void delivered(String value) {
    if (run != null) {
      run.delivered(Long.parseLong(value));
    }
  }

  private final class Run {
    private final Histogram latencies = Measurement.emptyLatencies();
    private final Promise<Measurement> done = Promise.promise();
    private final long beginNanos = System.nanoTime();
    private final long cpuBefore = cpuMicros.getAsLong();
    private final long endNanos;
    private int remaining;
    private long written;
    private Future<Void> writes = Future.succeededFuture();
    private long lastValue;
    private int watchersWithLastValue;
    private Promise<Void> lastValueDelivered = Promise.promise();

    Run(int count, int seconds) {
      this.remaining = count;
      this.endNanos = beginNanos + TimeUnit.SECONDS.toNanos(seconds);
    }

    /** The writer sends one request at a time. The latency includes the time that a write waits. */
    void write(long timer) {
      long dueNanos = System.nanoTime();
      writes = writes.compose(ignored -> publish(dueNanos));
      if (--remaining == 0) {
        vertx.cancelTimer(timer);
        writes
            .compose(ignored -> awaitLastValue())
            .map(ignored -> result())
            .onSuccess(done::tryComplete)
            .onFailure(done::tryFail);
      }
    }

    private Future<Void> awaitLastValue() {
      return lastValueDelivered
          .future()
          .timeout(LAST_EVENTS_SECONDS, TimeUnit.SECONDS)
          .recover(late ->
              Future.failedFuture(
                  "only %d of %d watchers got the last value within %d s"
                      .formatted(watchersWithLastValue, watcherCount, LAST_EVENTS_SECONDS)));
    }

    private Future<Void> publish(long dueNanos) {
      if (written > 0 && System.nanoTime() - endNanos > LATE_WRITE_NANOS) {
        return Future.succeededFuture();
      }
      written++;
      lastValue = dueNanos;
      watchersWithLastValue = 0;
      lastValueDelivered = Promise.promise();
      return writer.publish(Long.toString(dueNanos));
    }

    void delivered(long value) {
      if (value - beginNanos < 0) {
        return;
      }
      long micros = (System.nanoTime() - value) / 1_000;
      latencies.recordValue(Math.min(Measurement.HIGHEST_MICROS, micros));
      if (value == lastValue && ++watchersWithLastValue == watcherCount) {
        lastValueDelivered.complete();
      }
    }

    private Measurement result() {
      return new Measurement(
          (System.nanoTime() - beginNanos) / 1e9,
          latencies.copy(),
          Math.max(0, written * watcherCount - latencies.getTotalCount()),
          cpuMicros.getAsLong() - cpuBefore,
          0);
    }
  }
}
