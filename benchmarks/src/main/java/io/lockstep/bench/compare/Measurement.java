package io.lockstep.bench.compare;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;

/**
 * The result of a run.
 *
 * @param seconds the measured time
 * @param latencies in microseconds, of successful operations
 * @param bySecond the successful operations of each second, with those of the warm-up
 * @param failures the number of operations that failed
 * @param totalCpuMicros the processor time of all nodes
 * @param longestGapMillis the longest time without a successful operation
 */
record Measurement(
    double seconds,
    Histogram latencies,
    List<Long> bySecond,
    long failures,
    long totalCpuMicros,
    long longestGapMillis) {
  /** Longer latencies are recorded as this one. */
  static final long HIGHEST_MICROS = 120_000_000;

  static Histogram emptyLatencies() {
    return new Histogram(HIGHEST_MICROS, 3);
  }

  /** The result that one run with the operations of all {@code runs} would have. */
  static Measurement combine(List<Measurement> runs) {
    Histogram latencies = emptyLatencies();
    runs.forEach(run -> latencies.add(run.latencies()));
    return new Measurement(
        runs.stream().mapToDouble(Measurement::seconds).sum(),
        latencies,
        runs.stream().flatMap(run -> run.bySecond().stream()).toList(),
        runs.stream().mapToLong(Measurement::failures).sum(),
        runs.stream().mapToLong(Measurement::totalCpuMicros).sum(),
        runs.stream().mapToLong(Measurement::longestGapMillis).max().orElse(0));
  }

  /** Encodes the result for another process, which reads it with {@link #fromLine}. */
  String toLine() {
    ByteBuffer histogram = ByteBuffer.allocate(latencies.getNeededByteBufferCapacity());
    int size = latencies.encodeIntoByteBuffer(histogram);
    return String.join(
        " ",
        Double.toString(seconds),
        Base64.getEncoder().encodeToString(Arrays.copyOf(histogram.array(), size)),
        bySecond.stream().map(Object::toString).collect(Collectors.joining(",")),
        Long.toString(failures),
        Long.toString(totalCpuMicros),
        Long.toString(longestGapMillis));
  }

  static Measurement fromLine(String line) {
    String[] fields = line.split(" ", -1);
    ByteBuffer histogram = ByteBuffer.wrap(Base64.getDecoder().decode(fields[1]));
    return new Measurement(
        Double.parseDouble(fields[0]),
        Histogram.decodeFromByteBuffer(histogram, HIGHEST_MICROS),
        Arrays.stream(fields[2].split(",", -1)).map(Long::valueOf).toList(),
        Long.parseLong(fields[3]),
        Long.parseLong(fields[4]),
        Long.parseLong(fields[5]));
  }

  double perSecond() {
    return latencies.getTotalCount() / seconds;
  }

  /** The mean number of operations per second between two times since the begin. */
  double perSecond(int from, int to) {
    return bySecond.subList(from, to).stream().mapToLong(Long::longValue).average().orElse(0);
  }

  double millis(double percentile) {
    return latencies.getValueAtPercentile(percentile) / 1e3;
  }

  /** The processor time of all nodes for one operation. */
  double cpuMicros() {
    long operations = latencies.getTotalCount();
    return operations == 0 ? 0 : (double) totalCpuMicros / operations;
  }
}
