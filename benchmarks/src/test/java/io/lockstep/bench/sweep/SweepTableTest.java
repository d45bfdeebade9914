package io.lockstep.bench.sweep;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.bench.compare.Figure;
import io.lockstep.bench.sweep.Side.Column;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SweepTableTest {
  private static final Sizes SIZES = new Sizes(7, 1);

  private static Figure figure(double value) {
    return new Figure(value, "");
  }

  @Test
  void theShareIsOneOfRatesAlsoForATime() {
    SweepTable table = new SweepTable(SIZES, false);
    Map<Column, Figure> figures = Map.of(Column.LOCKSTEP, figure(300), Column.PEER, figure(30));

    table.add(Row.NODE_LOCK, figures);
    table.add(Row.STATUS, figures);

    assertEquals(
        """
        | Work, seed 7 | Lockstep | Peer | Peer is | Share |
        | --- | ---: | ---: | --- | ---: |
        | Node: lock cycles per second, 1 task | 300 | 30.0 | bare HTTP | 10.00 |
        | `status`, ms | 300 | 30.0 | etcdctl | 0.10 |
        """,
        table.markdown());
  }

  @Test
  void aFailedColumnLeavesTheOthersButNoShare() {
    SweepTable table = new SweepTable(SIZES, true);

    String line =
        table.add(Row.STATUS, Map.of(Column.BASELINE, figure(300), Column.PEER, figure(30)));

    assertEquals("| `status`, ms | failed | 300 | 30.0 | etcdctl |  |", line);
  }

  @Test
  void eachRowWithASizeNamesIt() {
    for (Row row : Row.values()) {
      String digits = row.describe(SIZES).replace(",", "");
      assertTrue(row.size == Size.ONE || digits.contains(" " + SIZES.of(row.size) + " "), digits);
    }
  }
}
