package io.lockstep.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.bench.compare.OperationLoop.Measurement;
import java.util.List;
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

  private static Measurement turn(double perSecond, double cpuMicros, long failures) {
    return new Measurement(perSecond, new Histogram(3), List.of(), failures, cpuMicros, 0);
  }
}
