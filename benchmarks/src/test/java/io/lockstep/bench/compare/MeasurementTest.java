package io.lockstep.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class MeasurementTest {
  @Test
  void resultReadFromItsLineIsUnchanged() {
    Histogram latencies = Measurement.emptyLatencies();
    latencies.recordValueWithCount(850, 1_000);
    latencies.recordValue(Measurement.HIGHEST_MICROS);
    Measurement result = new Measurement(2, latencies, List.of(600L, 401L), 3, 45_000, 17);
    assertEquals(result, Measurement.fromLine(result.toLine()));
  }
}
