package io.lockstep.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class AfterRestartTest {
  @Test
  void fullSpeedBeginsAtNineTenthsOfTheLastRatesDespiteAnOutlier() throws IOException {
    List<Double> rates = List.of(100.0, 500.0, 890.0, 910.0, 1_000.0, 990.0, 2_000.0);

    assertEquals(15, AfterRestart.timeUntilFullSpeed(rates).value());
  }

  @Test
  void clusterThatStopsServingHasNoFigure() {
    assertThrows(
        IOException.class, () -> AfterRestart.timeUntilFullSpeed(List.of(100.0, 0.0, 0.0)));
  }
}
