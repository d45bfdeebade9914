package io.lockstep.ops.metrics;

import io.lockstep.ops.stall.StallDetector;
import io.lockstep.ops.stall.ThreadKind;
import io.lockstep.ops.stall.TurnStats;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;

/** The metrics of the stall detector, with one series for each kind of thread. */
public final class StallMeters {
  private StallMeters() {}

  /** Registers the metrics. */
  public static void bind(NodeMetrics metrics, StallDetector detector) {
    for (ThreadKind kind : ThreadKind.values()) {
      TurnStats stats = detector.stats(kind);
      FunctionCounter.builder("lockstep.thread.stalls", stats, TurnStats::stalls)
          .description("Turns that took more CPU time than --stall-threshold")
          .tag("thread", kind.label())
          .register(metrics.registry());
      Gauge.builder("lockstep.thread.longest.turn.seconds", () -> stats.longestNanos() / 1e9)
          .description("CPU time of the longest turn in the last one to two minutes")
          .tag("thread", kind.label())
          .register(metrics.registry());
    }
  }
}
