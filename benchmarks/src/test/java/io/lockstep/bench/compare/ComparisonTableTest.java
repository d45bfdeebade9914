package io.lockstep.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.StringReader;
import java.util.List;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

class ComparisonTableTest {
  @Test
  void tableShowsMediansAndSizesButNoEmptyColumn() {
    ComparisonTable table =
        new ComparisonTable(List.of("Lockstep", "etcd", "ZooKeeper"), Effort.FULL);
    for (double value : new double[] {900, 1_200, 100_000}) {
      table.add(Work.PUT, "Lockstep", new Figure(value, "round " + value));
    }
    table.add(Work.PUT, "etcd", new Figure(400, ""));
    table.add(Work.EXPIRY, "Lockstep", new Figure(12.34, ""));
    assertEquals(
        """
        | | Lockstep | etcd |
        | --- | ---: | ---: |
        | Puts per second, 64 clients | 1,200 | 400 |
        | p99 of other requests while 100,000 leases expire, ms | 12.3 | |
        """,
        table.markdown());
  }

  @Test
  void medianOfAnEvenNumberOfRoundsIsBetweenTheMiddleOnes() {
    ComparisonTable table = new ComparisonTable(List.of("Lockstep"), Effort.FULL);
    table.add(Work.PUT, "Lockstep", new Figure(300, "fast"));
    table.add(Work.PUT, "Lockstep", new Figure(100, "slow"));
    assertEquals(new Figure(200, "slow"), table.median(Work.PUT, "Lockstep"));
  }

  @Test
  void plotHasABarInProportionForEachProductWithAFigure() throws Exception {
    ComparisonTable table =
        new ComparisonTable(List.of("Lockstep", "etcd", "ZooKeeper"), Effort.FULL);
    table.add(Work.RENEWALS, "Lockstep", new Figure(1_000, ""));
    table.add(Work.RENEWALS, "etcd", new Figure(250, ""));
    NodeList shapes =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(new InputSource(new StringReader(ComparisonPlot.of(table))))
            .getElementsByTagName("rect");
    assertEquals(
        List.of("100%", "200", "50"),
        IntStream.range(0, shapes.getLength())
            .mapToObj(i -> ((Element) shapes.item(i)).getAttribute("width"))
            .toList());
  }
}
