package io.lockstep.bench.load;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.HdrHistogram.Histogram;

/**
 * Repeats an operation with many clients and measures it. In a closed loop, each client begins its
 * next operation when the last one has ended. In an open loop, operations are due at a fixed rate,
 * and their latency counts from that time, so that it includes the time that they wait for a free
 * client. An open loop also measures the operations that are due in time and end later. Owned by
 * the event loop.
 *
 * @param <C> the type of the clients
 */
public final class OperationLoop<C> {
  private static final long NANOS_PER_SECOND = 1_000_000_000;
  private static final long LAST_OPERATIONS_MILLIS = 30_000;

  private final Vertx vertx;
  private final Plan<C> plan;
  private final LongSupplier cpuMicros;
  private final Promise<Measurement> done = Promise.promise();
  private final Histogram latencies = Measurement.emptyLatencies();
  private final ArrayDeque<C> idle = new ArrayDeque<>();
  private final ArrayDeque<Long> due = new ArrayDeque<>();
  private final long beginNanos = System.nanoTime();
  private final long measureNanos;
  private long endNanos;
  private long released;

  /** The number of operations that have begun and not ended. */
  private int open;

  private boolean over;
  private long failures;
  private long cpuBefore;
  private long cpuAfter;
  private long lastSuccessNanos;
  private long longestGapNanos;

  /**
   * The parameters of a run.
   *
   * @param ratePerSecond 0 for a closed loop
   * @param warmupSeconds the time before the measurement
   */
  public record Plan<C>(
      List<C> clients,
      Function<C, Future<Void>> operation,
      int ratePerSecond,
      int warmupSeconds,
      int seconds) {}

  private OperationLoop(Vertx vertx, Plan<C> plan, LongSupplier cpuMicros) {
    this.vertx = vertx;
    this.plan = plan;
    this.cpuMicros = cpuMicros;
    this.measureNanos = beginNanos + plan.warmupSeconds() * NANOS_PER_SECOND;
    this.endNanos = measureNanos + plan.seconds() * NANOS_PER_SECOND;
  }

  /**
   * Call on the event loop.
   *
   * @param cpuMicros the processor time that the nodes have used so far
   */
  public static <C> Future<Measurement> run(Vertx vertx, Plan<C> plan, LongSupplier cpuMicros) {
    return runUntil(vertx, plan, cpuMicros, Promise.promise().future());
  }

  /** Like {@link #run}, but ends early when {@code end} completes. */
  public static <C> Future<Measurement> runUntil(
      Vertx vertx, Plan<C> plan, LongSupplier cpuMicros, Future<?> end) {
    OperationLoop<C> loop = new OperationLoop<>(vertx, plan, cpuMicros);
    loop.begin();
    end.onComplete(ignored -> loop.finish());
    return loop.done.future();
  }

  private void begin() {
    cpuBefore = cpuMicros.getAsLong();
    lastSuccessNanos = measureNanos;
    if (plan.warmupSeconds() > 0) {
      vertx.setTimer(plan.warmupSeconds() * 1_000L, ignored -> cpuBefore = cpuMicros.getAsLong());
    }
    vertx.setTimer((plan.warmupSeconds() + plan.seconds()) * 1_000L, ignored -> finish());
    if (plan.ratePerSecond() == 0) {
      plan.clients().forEach(client -> start(client, System.nanoTime()));
    } else {
      idle.addAll(plan.clients());
      long timer = vertx.setPeriodic(1, ignored -> releaseDue());
      done.future().onComplete(ignored -> vertx.cancelTimer(timer));
    }
  }

  /** Begins all operations that have become due since the last call. */
  private void releaseDue() {
    long elapsed = Math.min(System.nanoTime(), endNanos - 1) - beginNanos;
    for (; released * NANOS_PER_SECOND / plan.ratePerSecond() <= elapsed; released++) {
      due.add(beginNanos + released * NANOS_PER_SECOND / plan.ratePerSecond());
    }
    while (!due.isEmpty() && !idle.isEmpty()) {
      start(idle.remove(), due.remove());
    }
  }

  private void start(C client, long dueNanos) {
    if (over && plan.ratePerSecond() == 0) {
      return;
    }
    open++;
    plan.operation()
        .apply(client)
        .onComplete(outcome -> ended(client, dueNanos, outcome.succeeded()));
  }

  private void ended(C client, long dueNanos, boolean succeeded) {
    open--;
    if (done.future().isComplete()) {
      return;
    }
    long now = System.nanoTime();
    if (isMeasured(plan.ratePerSecond() > 0 ? dueNanos : now)) {
      if (succeeded) {
        latencies.recordValue(Math.min(Measurement.HIGHEST_MICROS, (now - dueNanos) / 1_000));
      } else {
        failures++;
      }
    }
    if (succeeded && isMeasured(now)) {
      longestGapNanos = Math.max(longestGapNanos, now - lastSuccessNanos);
      lastSuccessNanos = now;
    }
    if (over && open == 0 && due.isEmpty()) {
      complete();
    } else if (plan.ratePerSecond() > 0) {
      idle.add(client);
    } else if (succeeded) {
      start(client, now);
    } else {
      // A node that refuses at once must not keep the clients busy.
      vertx.setTimer(10, ignored -> start(client, System.nanoTime()));
    }
  }

  private boolean isMeasured(long nanos) {
    return nanos >= measureNanos && nanos < endNanos;
  }

  /** Waits for the open operations, so that they hold no lock and do not load the next run. */
  private void finish() {
    if (over) {
      return;
    }
    over = true;
    endNanos = Math.min(endNanos, System.nanoTime());
    try {
      cpuAfter = cpuMicros.getAsLong();
    } catch (UncheckedIOException nodeEnded) {
      done.tryFail(nodeEnded);
    }
    if (plan.ratePerSecond() > 0) {
      releaseDue();
    }
    vertx.setTimer(open == 0 && due.isEmpty() ? 1 : LAST_OPERATIONS_MILLIS, ignored -> complete());
  }

  /** In an open loop, operations that have not ended count as failures. */
  private void complete() {
    done.tryComplete(
        new Measurement(
            (endNanos - measureNanos) / 1e9,
            latencies,
            failures + (plan.ratePerSecond() > 0 ? open + due.size() : 0),
            cpuAfter - cpuBefore,
            Math.max(longestGapNanos, endNanos - lastSuccessNanos) / 1_000_000));
  }
}
