package io.lockstep.bench.load;

import java.util.List;
import org.HdrHistogram.Histogram;

/**
 * The result of a run.
 *
 * @param seconds the measured time
 * @param latencies in microseconds, of successful operations
 * @param failures the number of operations that failed
 * @param totalCpuMicros the processor time of all nodes
 * @param longestGapMillis the longest time without a successful operation
 */
public record Measurement(
    double seconds,
    Histogram latencies,
    long failures,
    long totalCpuMicros,
    long longestGapMillis) {
  /** Longer latencies are recorded as this one. */
  public static final long HIGHEST_MICROS = 120_000_000;

  public static Histogram emptyLatencies() {
    return new Histogram(HIGHEST_MICROS, 3);
  }

  /** The result of operations that ran one after the other, and took these seconds. */
  public static Measurement ofTimes(List<Double> seconds) {
    Histogram latencies = emptyLatencies();
    seconds.forEach(each -> latencies.recordValue(Math.min(HIGHEST_MICROS, (long) (each * 1e6))));
    return new Measurement(seconds.stream().mapToDouble(each -> each).sum(), latencies, 0, 0, 0);
  }

  /** The result that one run with the operations of all {@code runs} would have. */
  public static Measurement combine(List<Measurement> runs) {
    Histogram latencies = emptyLatencies();
    runs.forEach(run -> latencies.add(run.latencies()));
    return new Measurement(
        runs.stream().mapToDouble(Measurement::seconds).sum(),
        latencies,
        runs.stream().mapToLong(Measurement::failures).sum(),
        runs.stream().mapToLong(Measurement::totalCpuMicros).sum(),
        runs.stream().mapToLong(Measurement::longestGapMillis).max().orElse(0));
  }

  public double perSecond() {
    return latencies.getTotalCount() / seconds;
  }

  public double millis(double percentile) {
    return latencies.getValueAtPercentile(percentile) / 1e3;
  }

  /** The processor time of all nodes for one operation. */
  public double cpuMicros() {
    long operations = latencies.getTotalCount();
    return operations == 0 ? 0 : (double) totalCpuMicros / operations;
  }
}
