package io.lockstep.bench.compare;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Draws a comparison as SVG: a panel for each headline row, with a bar for each column. */
final class ComparisonPlot {
  private static final int PANELS_ACROSS = 2;
  private static final int PANEL_WIDTH = 440;
  private static final int BAR_LEFT = 180;
  private static final int BAR_WIDTH_MAX = 200;
  private static final int LINE_HEIGHT = 17;

  private final ComparisonTable table;
  private final StringBuilder shapes = new StringBuilder();

  private ComparisonPlot(ComparisonTable table) {
    this.table = table;
  }

  /** Draws all rows if the table has no headline row that compares columns. */
  static String of(ComparisonTable table) {
    ComparisonPlot plot = new ComparisonPlot(table);
    List<Work> main =
        table.rows().stream()
            .filter(row -> Work.HEADLINE.contains(row) && plot.figures(row).size() > 1)
            .toList();
    List<Work> rows = main.isEmpty() ? table.rows() : main;
    int top = 0;
    int bottom = 0;
    for (int i = 0; i < rows.size(); i++) {
      top = i % PANELS_ACROSS == 0 ? bottom : top;
      bottom = Math.max(bottom, plot.draw(rows.get(i), i % PANELS_ACROSS * PANEL_WIDTH, top));
    }
    return String.format(
        Locale.ROOT,
        "<svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' font-family='sans-serif'"
            + " font-size='12'>%n<rect width='100%%' height='100%%' fill='white'/>%n%s</svg>%n",
        PANELS_ACROSS * PANEL_WIDTH,
        bottom + LINE_HEIGHT,
        plot.shapes);
  }

  private Map<String, Figure> figures(Work row) {
    Map<String, Figure> figures = new LinkedHashMap<>();
    for (String column : table.columns()) {
      Figure figure = table.median(row, column);
      if (figure != null) {
        figures.put(column, figure);
      }
    }
    return figures;
  }

  /** Returns the lower edge of the panel. */
  private int draw(Work row, int left, int top) {
    // A label may begin with the conditions of its measurement, which go into the second line.
    String label = table.label(row);
    int colon = label.indexOf(": ");
    String title =
        colon < 0
            ? label
            : Character.toUpperCase(label.charAt(colon + 2)) + label.substring(colon + 3);
    String better = row.statistic == Statistic.RATE ? "more is better" : "less is better";
    int y = top + LINE_HEIGHT * 7 / 4;
    text(left + 12, y, " font-weight='bold'", title);
    y += LINE_HEIGHT - 2;
    text(
        left + 12,
        y,
        " fill='#666'",
        colon < 0 ? better : label.substring(0, colon) + "; " + better);
    Map<String, Figure> figures = figures(row);
    double greatest = figures.values().stream().mapToDouble(Figure::value).max().orElse(0);
    for (Map.Entry<String, Figure> bar : figures.entrySet()) {
      y += LINE_HEIGHT;
      long width =
          greatest == 0 ? 0 : Math.round(bar.getValue().value() / greatest * BAR_WIDTH_MAX);
      text(left + 12, y, "", bar.getKey());
      shapes.append(
          String.format(
              Locale.ROOT,
              "<rect x='%d' y='%d' width='%d' height='13' fill='%s'/>%n",
              left + BAR_LEFT,
              y - 11,
              width,
              color(bar.getKey())));
      text(left + BAR_LEFT + width + 6, y, "", bar.getValue().number());
    }
    return y;
  }

  private static String color(String column) {
    return column.startsWith("Lockstep")
        ? "#0072b2"
        : column.startsWith("etcd") ? "#e69f00" : "#009e73";
  }

  private void text(long x, int y, String attributes, String text) {
    shapes.append(
        String.format(Locale.ROOT, "<text x='%d' y='%d'%s>%s</text>%n", x, y, attributes, text));
  }
}
