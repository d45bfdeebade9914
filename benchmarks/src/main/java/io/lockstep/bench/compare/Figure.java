package io.lockstep.bench.compare;

import io.lockstep.bench.load.Measurement;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * The result of one work.
 *
 * @param details further values for the table; may be empty
 */
public record Figure(double value, String details) {
  /** The operations per second, with their latencies and their processor time as details. */
  public static Figure perSecond(Measurement result) {
    return new Figure(
        result.perSecond(),
        String.format(
            Locale.ROOT,
            "p50 %.2f ms, p99 %.1f ms, p99.9 %.1f ms, CPU %.0f us%s",
            result.millis(50),
            result.millis(99),
            result.millis(99.9),
            result.cpuMicros(),
            result.failures() == 0 ? "" : ", " + result.failures() + " failed"));
  }

  /** A percentile of the latencies, with the same details. */
  public static Figure millis(Measurement result, double percentile) {
    return new Figure(result.millis(percentile), perSecond(result).details());
  }

  /** The median of one or more figures, with the details of the figure at or just below it. */
  public static Figure median(List<Figure> figures) {
    List<Figure> sorted =
        figures.stream().sorted(Comparator.comparingDouble(Figure::value)).toList();
    Figure lower = sorted.get((sorted.size() - 1) / 2);
    Figure upper = sorted.get(sorted.size() / 2);
    return new Figure((lower.value() + upper.value()) / 2, lower.details());
  }

  /** The value with three or more significant digits. */
  public String number() {
    return String.format(Locale.ROOT, value < 10 ? "%.2f" : value < 100 ? "%.1f" : "%,.0f", value);
  }

  @Override
  public String toString() {
    return details.isEmpty() ? number() : number() + " (" + details + ")";
  }
}
