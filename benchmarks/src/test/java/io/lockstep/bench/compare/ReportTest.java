package io.lockstep.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReportTest {
  @Test
  void figureIsPrintedAtOnceAndSurvivesALaterFailure() {
    List<String> lines = new ArrayList<>();
    Report report = new Report(new ComparisonTable(List.of("etcd"), Effort.FULL), lines::add);
    report.attempt(
        "restart",
        () -> {
          report.add(Work.START, "etcd", new Figure(1.5, ""));
          assertTrue(lines.getFirst().endsWith("Start of one empty node, s; etcd: 1.50"));
          throw new IOException("a node has ended");
        });
    assertEquals(
        List.of("Not measured: restart: java.io.IOException: a node has ended"), report.failures());
    assertEquals(List.of(Work.START), report.table.rows());
  }
}
