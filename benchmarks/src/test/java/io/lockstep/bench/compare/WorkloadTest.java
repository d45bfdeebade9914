package io.lockstep.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.bench.load.Measurement;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class WorkloadTest {
  @Test
  void eachProductIsFirstInTurn() {
    List<String> order = new ArrayList<>();
    List<Workload> workloads =
        List.of("A", "B", "C").stream()
            .map(name ->
                new Workload(
                    seconds -> {
                      order.add(name);
                      return turn(1, 1_000);
                    },
                    () -> {}))
            .toList();
    Workload.alternate(workloads, 4, 1);
    assertEquals("ABCBCACABABC", String.join("", order));
  }

  @Test
  void slowTurnCountsInRateAndPercentilesButWarmUpDoesNot() {
    Iterator<Measurement> turns =
        List.of(turn(5, 900_000), turn(100, 1_000), turn(10, 2_000), turn(100, 1_000)).iterator();
    Workload workload = new Workload(seconds -> turns.next(), () -> {});
    workload.warmUp(1);
    Workload.alternate(List.of(workload), 3, 1);
    assertEquals(
        new Figure(70, "p50 1.00 ms, p99 2.0 ms, p99.9 2.0 ms, CPU 30 us"),
        workload.figure(Statistic.RATE));
  }

  @Test
  void stallInOneTurnShowsInTheDetailsButNotInTheMedianP99() {
    Iterator<Measurement> turns =
        List.of(turn(100, 1_000), turn(100, 50_000), turn(100, 2_000)).iterator();
    Workload workload = new Workload(seconds -> turns.next(), () -> {});
    Workload.alternate(List.of(workload), 3, 1);
    assertEquals(
        new Figure(2, "all turns: p50 2.00 ms, p99 50.0 ms, p99.9 50.0 ms, CPU 21 us"),
        workload.figure(Statistic.MEDIAN_P99));
  }

  private static Measurement turn(int operations, long micros) {
    Histogram latencies = Measurement.emptyLatencies();
    latencies.recordValueWithCount(micros, operations);
    return new Measurement(1, latencies, 0, 2_100, 0);
  }
}
