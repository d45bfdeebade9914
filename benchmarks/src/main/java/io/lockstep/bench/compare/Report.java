package io.lockstep.bench.compare;

import java.util.function.Consumer;

/** Collects the figures of a comparison, and prints each one at once. */
final class Report extends Progress {
  final ComparisonTable table;

  Report(ComparisonTable table, Consumer<String> out) {
    super(out);
    this.table = table;
  }

  void add(Work row, String column, Figure figure) {
    table.add(row, column, figure);
    note(table.label(row) + "; " + column + ": " + figure);
  }
}
