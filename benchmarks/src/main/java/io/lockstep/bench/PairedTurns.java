package io.lockstep.bench;

import io.lockstep.bench.load.Measurement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/**
 * The same work without and with a feature, in alternating turns. The speed of a machine drifts, so
 * each turn is compared with its neighbor.
 */
final class PairedTurns {
  private record Pair(Measurement without, Measurement with) {}

  private final List<Pair> pairs = new ArrayList<>();

  void add(Measurement without, Measurement with) {
    pairs.add(new Pair(without, with));
  }

  /** The median and the range of the ratios, and the medians of both sides. */
  String text() {
    double[] ratios = sorted(pair -> pair.with().perSecond() / pair.without().perSecond());
    return String.format(
        Locale.ROOT,
        "%.2f of the throughput without (%.2f to %.2f in %d rounds); %,.0f instead of %,.0f per"
            + " second; CPU %.0f instead of %.0f us; %d failed",
        median(ratios),
        ratios[0],
        ratios[ratios.length - 1],
        ratios.length,
        median(sorted(pair -> pair.with().perSecond())),
        median(sorted(pair -> pair.without().perSecond())),
        median(sorted(pair -> pair.with().cpuMicros())),
        median(sorted(pair -> pair.without().cpuMicros())),
        pairs.stream().mapToLong(pair -> pair.with().failures() + pair.without().failures()).sum());
  }

  private double[] sorted(ToDoubleFunction<Pair> value) {
    return pairs.stream().mapToDouble(value).sorted().toArray();
  }

  private static double median(double[] sorted) {
    return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }
}
