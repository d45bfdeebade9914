package io.lockstep.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.bench.load.Measurement;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class PairedTurnsTest {
  @Test
  void ratioIsTheMedianOfThePairsAndNotTheRatioOfTheMedians() {
    PairedTurns turns = new PairedTurns();
    turns.add(turn(1_000, 100, 0), turn(900, 110, 0));
    turns.add(turn(2_000, 50, 1), turn(1_000, 60, 0));
    turns.add(turn(4_000, 25, 0), turn(3_200, 30, 2));
    assertEquals(
        "0.80 of the throughput without (0.50 to 0.90 in 3 rounds); 1,000 instead of 2,000 per"
            + " second; CPU 60 instead of 50 us; 3 failed",
        turns.text());
  }

  private static Measurement turn(int perSecond, long cpuMicros, long failures) {
    Histogram latencies = Measurement.emptyLatencies();
    latencies.recordValueWithCount(1, perSecond);
    return new Measurement(1, latencies, failures, cpuMicros * perSecond, 0);
  }
}
