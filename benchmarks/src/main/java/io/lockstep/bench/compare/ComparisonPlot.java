package io.lockstep.bench.compare;

import java.util.List;
import java.util.Locale;
import java.util.Objects;

/** Draws the medians of a comparison as SVG: for each work, one bar for each product. */
final class ComparisonPlot {
  private static final List<String> COLORS = List.of("#0072b2", "#e69f00", "#009e73", "#cc79a7");
  private static final int WIDTH = 620;
  private static final int BAR_LEFT = 100;
  private static final int BAR_WIDTH_MAX = 440;
  private static final int LINE_HEIGHT = 18;

  private final StringBuilder shapes = new StringBuilder();
  private int y;

  private ComparisonPlot() {}

  static String of(ComparisonTable table) {
    ComparisonPlot plot = new ComparisonPlot();
    table.works().forEach(work -> plot.draw(table, work));
    return String.format(
        Locale.ROOT,
        "<svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' font-family='sans-serif'"
            + " font-size='12'>%n<rect width='100%%' height='100%%' fill='white'/>%n%s</svg>%n",
        WIDTH,
        plot.y + LINE_HEIGHT,
        plot.shapes);
  }

  private void draw(ComparisonTable table, Work work) {
    y += LINE_HEIGHT * 3 / 2;
    text(8, "bold", work.text);
    double greatest =
        table.products().stream()
            .map(product -> table.median(work, product))
            .filter(Objects::nonNull)
            .mapToDouble(Figure::value)
            .max()
            .orElse(0);
    for (int i = 0; i < table.products().size(); i++) {
      String product = table.products().get(i);
      Figure figure = table.median(work, product);
      if (figure != null) {
        y += LINE_HEIGHT;
        long width = greatest == 0 ? 0 : Math.round(figure.value() / greatest * BAR_WIDTH_MAX);
        text(16, "normal", product);
        shapes.append(
            String.format(
                Locale.ROOT,
                "<rect x='%d' y='%d' width='%d' height='14' fill='%s'/>%n",
                BAR_LEFT,
                y - 11,
                width,
                COLORS.get(i % COLORS.size())));
        text(BAR_LEFT + width + 6, "normal", figure.number());
      }
    }
  }

  private void text(long x, String weight, String text) {
    shapes.append(
        String.format(
            Locale.ROOT, "<text x='%d' y='%d' font-weight='%s'>%s</text>%n", x, y, weight, text));
  }
}
