package io.lockstep.bench.sweep;

import io.lockstep.bench.compare.Progress;
import io.lockstep.bench.compare.Workload;
import io.lockstep.bench.load.Measurement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** An operation that blocks, times itself, and then checks its result. */
@FunctionalInterface
interface Timed {
  /** Returns the seconds that the operation took. */
  double run() throws IOException;

  static double seconds(Progress.Step step) throws IOException {
    long begin = System.nanoTime();
    step.run();
    return (System.nanoTime() - begin) / 1e9;
  }

  /** A turn of a long row has one operation. Other rows repeat it until the time is over. */
  static Workload workload(Row row, Timed operation) {
    return new Workload(seconds -> repeat(operation, row.isLong() ? 0 : seconds), () -> {});
  }

  private static Measurement repeat(Timed operation, int seconds) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    List<Double> times = new ArrayList<>();
    try {
      do {
        times.add(operation.run());
      } while (System.nanoTime() < end);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Measurement.ofTimes(times);
  }
}
