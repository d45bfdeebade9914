package io.lockstep.bench.compare;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The results of all rounds. The table shows the median round of each work, and how the first
 * product compares with the others.
 */
final class ComparisonTable {
  private final List<String> products;
  private final Map<Work, Map<String, List<Figure>>> figures = new EnumMap<>(Work.class);

  ComparisonTable(List<String> products) {
    this.products = List.copyOf(products);
  }

  void add(Work work, String product, Figure figure) {
    figures
        .computeIfAbsent(work, ignored -> new HashMap<>())
        .computeIfAbsent(product, ignored -> new ArrayList<>())
        .add(figure);
  }

  List<String> products() {
    return products;
  }

  /** The works that have figures. */
  List<Work> works() {
    return List.copyOf(figures.keySet());
  }

  /** The median of all rounds. Null without any round. */
  @Nullable Figure median(Work work, String product) {
    List<Figure> rounds = figures.getOrDefault(work, Map.of()).getOrDefault(product, List.of());
    return rounds.isEmpty() ? null : Figure.median(rounds);
  }

  /** The table in Markdown, with the details below it. */
  String text() {
    StringBuilder table = new StringBuilder("| |");
    StringBuilder line = new StringBuilder("\n| --- |");
    for (String product : products) {
      table.append(' ').append(product).append(" |");
      line.append(" --- |");
    }
    for (String other : products.subList(1, products.size())) {
      table.append(' ').append(products.getFirst()).append(" / ").append(other).append(" |");
      line.append(" --- |");
    }
    table.append(line).append('\n');
    StringBuilder details = new StringBuilder();
    for (Work work : figures.keySet()) {
      table.append("| ").append(work.text).append(" |");
      for (String product : products) {
        Figure figure = median(work, product);
        table.append(' ').append(figure == null ? "none" : figure.number()).append(" |");
        if (figure != null && !figure.details().isEmpty()) {
          details.append(String.format("- %s, %s: %s%n", work.text, product, figure.details()));
        }
      }
      for (String other : products.subList(1, products.size())) {
        table.append(' ').append(ratio(work, other)).append(" |");
      }
      table.append('\n');
    }
    return table.append('\n').append(details).toString();
  }

  private String ratio(Work work, String other) {
    Figure own = median(work, products.getFirst());
    Figure compared = median(work, other);
    return own == null || compared == null || compared.value() == 0
        ? "none"
        : String.format(Locale.ROOT, "%.2f", own.value() / compared.value());
  }
}
