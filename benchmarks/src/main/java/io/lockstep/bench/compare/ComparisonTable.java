package io.lockstep.bench.compare;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The results of all rounds. The table shows the median round of each row. */
final class ComparisonTable {
  private final List<String> columns;
  private final Effort effort;
  private final Map<Work, Map<String, List<Figure>>> figures = new EnumMap<>(Work.class);

  ComparisonTable(List<String> columns, Effort effort) {
    this.columns = List.copyOf(columns);
    this.effort = effort;
  }

  void add(Work row, String column, Figure figure) {
    figures
        .computeIfAbsent(row, ignored -> new HashMap<>())
        .computeIfAbsent(column, ignored -> new ArrayList<>())
        .add(figure);
  }

  /** The columns that have figures. */
  List<String> columns() {
    return columns.stream()
        .filter(column -> figures.values().stream().anyMatch(row -> row.containsKey(column)))
        .toList();
  }

  /** The rows that have figures. */
  List<Work> rows() {
    return List.copyOf(figures.keySet());
  }

  String label(Work row) {
    return effort.describe(row);
  }

  /** The median of all rounds. Null without any round. */
  @Nullable Figure median(Work row, String column) {
    List<Figure> rounds = figures.getOrDefault(row, Map.of()).getOrDefault(column, List.of());
    return rounds.isEmpty() ? null : Figure.median(rounds);
  }

  String markdown() {
    StringBuilder table = new StringBuilder("| |");
    columns().forEach(column -> table.append(' ').append(column).append(" |"));
    table.append("\n| --- |").append(" ---: |".repeat(columns().size())).append('\n');
    for (Work row : rows()) {
      table.append("| ").append(label(row)).append(" |");
      for (String column : columns()) {
        Figure figure = median(row, column);
        table.append(figure == null ? "" : " " + figure.number()).append(" |");
      }
      table.append('\n');
    }
    return table.toString();
  }
}
