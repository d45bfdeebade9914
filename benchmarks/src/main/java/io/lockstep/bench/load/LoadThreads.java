package io.lockstep.bench.load;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** Long-lived threads, each of which repeats a blocking operation as fast as it can. */
public final class LoadThreads implements AutoCloseable {
  /** A node that refuses at once must not keep the threads busy. */
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(10);

  private final List<BlockingWork> operations;
  private final ExecutorService threads;
  private final LongAdder failures = new LongAdder();
  private final AtomicReference<@Nullable Exception> lastFailure = new AtomicReference<>();

  /** There is one thread for each operation. */
  public LoadThreads(ThreadFactory factory, List<BlockingWork> operations) {
    this.operations = operations;
    this.threads = Executors.newFixedThreadPool(operations.size(), factory);
  }

  /**
   * Repeats the operations until the time is over, and waits for the last ones. Each runs at least
   * once. The result has no processor time.
   */
  public Measurement run(Duration time) {
    long begin = System.nanoTime();
    long end = begin + time.toNanos();
    List<CompletableFuture<LongStream>> results =
        operations.stream()
            .map(operation -> CompletableFuture.supplyAsync(() -> repeat(operation, end), threads))
            .toList();
    Histogram latencies = Measurement.emptyLatencies();
    results.forEach(result -> result.join().forEach(latencies::recordValue));
    double seconds = (System.nanoTime() - begin) / 1e9;
    return new Measurement(seconds, latencies, failures.sumThenReset(), 0, 0);
  }

  /** Null if no operation has ever failed. */
  public @Nullable Exception lastFailure() {
    return lastFailure.get();
  }

  /** Returns the microseconds of each success. */
  private LongStream repeat(BlockingWork operation, long endNanos) {
    LongStream.Builder latencies = LongStream.builder();
    do {
      long begin = System.nanoTime();
      try {
        operation.run();
        latencies.add(Math.min(Measurement.HIGHEST_MICROS, (System.nanoTime() - begin) / 1_000));
      } catch (Exception failed) {
        failures.increment();
        lastFailure.set(failed);
        LockSupport.parkNanos(PAUSE_AFTER_FAILURE.toNanos());
      }
    } while (System.nanoTime() - endNanos < 0);
    return latencies.build();
  }

  @Override
  public void close() {
    threads.close();
  }
}
