package io.lockstep.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
  void tableShowsMediansAndRatios() {
    ComparisonTable table = new ComparisonTable(List.of("Lockstep", "etcd", "ZooKeeper"));
    for (double value : new double[] {900, 1_200, 100_000}) {
      table.add(Work.PUT, "Lockstep", new Figure(value, "round " + value));
    }
    table.add(Work.PUT, "etcd", new Figure(400, ""));
    String text = table.text();
    assertEquals(
        """
        | | Lockstep | etcd | ZooKeeper | Lockstep / etcd | Lockstep / ZooKeeper |
        | --- | --- | --- | --- | --- | --- |
        | Puts per second, 64 clients | 1,200 | 400 | none | 3.00 | none |
        """,
        text.substring(0, text.indexOf("\n\n") + 1));
    assertTrue(text.contains("Lockstep: round 1200.0"), text);
  }

  @Test
  void medianOfAnEvenNumberOfRoundsIsBetweenTheMiddleOnes() {
    ComparisonTable table = new ComparisonTable(List.of("Lockstep"));
    table.add(Work.PUT, "Lockstep", new Figure(300, "fast"));
    table.add(Work.PUT, "Lockstep", new Figure(100, "slow"));
    assertEquals(new Figure(200, "slow"), table.median(Work.PUT, "Lockstep"));
  }

  @Test
  void plotHasABarInProportionForEachProductWithAFigure() throws Exception {
    ComparisonTable table = new ComparisonTable(List.of("Lockstep", "etcd", "ZooKeeper"));
    table.add(Work.RENEWALS, "Lockstep", new Figure(1_000, ""));
    table.add(Work.RENEWALS, "etcd", new Figure(250, ""));
    NodeList shapes =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(new InputSource(new StringReader(ComparisonPlot.of(table))))
            .getElementsByTagName("rect");
    assertEquals(
        List.of("100%", "440", "110"),
        IntStream.range(0, shapes.getLength())
            .mapToObj(i -> ((Element) shapes.item(i)).getAttribute("width"))
            .toList());
  }
}
