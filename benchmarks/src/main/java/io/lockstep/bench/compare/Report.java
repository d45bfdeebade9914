package io.lockstep.bench.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Collects the figures of a comparison, and prints each one at once. */
final class Report {
  final ComparisonTable table;
  private final Consumer<String> out;
  private final List<String> failures = new ArrayList<>();
  private final long beginNanos = System.nanoTime();

  /** A part of a comparison. */
  @FunctionalInterface
  interface Step {
    void run() throws IOException;
  }

  Report(ComparisonTable table, Consumer<String> out) {
    this.table = table;
    this.out = out;
  }

  void add(Work row, String column, Figure figure) {
    table.add(row, column, figure);
    note(table.label(row) + "; " + column + ": " + figure);
  }

  /** Prints a line after the minutes and seconds that the comparison has taken so far. */
  void note(String line) {
    long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beginNanos);
    out.accept(String.format(Locale.ROOT, "%2d:%02d %s", seconds / 60, seconds % 60, line));
  }

  /** Runs a step. If it fails, reports why, so that the comparison can continue. */
  void attempt(String subject, Step step) {
    try {
      step.run();
    } catch (IOException | RuntimeException failed) {
      Throwable cause = failed instanceof CompletionException ? failed.getCause() : failed;
      failures.add("Not measured: " + subject + ": " + cause);
      out.accept(failures.getLast());
    }
  }

  /** A line for each step that failed. */
  List<String> failures() {
    return List.copyOf(failures);
  }
}
