package io.lockstep.bench.compare;

import io.lockstep.bench.load.Measurement;
import java.util.List;

/** How a row summarizes the turns of a work. */
public enum Statistic {
  RATE,
  CPU,
  MEDIAN,
  P99,
  /**
   * The median of the p99 of each turn. At a low rate, a single stall of the machine decides the
   * p99 of all turns together, so that one is only in the details.
   */
  MEDIAN_P99,
  /** The row is not measured in turns. */
  NONE;

  Figure of(List<Measurement> turns) {
    Measurement all = Measurement.combine(turns);
    return switch (this) {
      case RATE -> Figure.perSecond(all);
      case CPU -> new Figure(all.cpuMicros(), "");
      case MEDIAN -> Figure.millis(all, 50);
      case P99 -> Figure.millis(all, 99);
      case MEDIAN_P99 ->
          new Figure(
              Figure.median(turns.stream().map(turn -> Figure.millis(turn, 99)).toList()).value(),
              "all turns: " + Figure.perSecond(all).details());
      case NONE -> throw new IllegalStateException("the row has no turns");
    };
  }
}
