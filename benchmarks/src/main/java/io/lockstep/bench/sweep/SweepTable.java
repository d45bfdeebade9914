package io.lockstep.bench.sweep;

import io.lockstep.bench.compare.Figure;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The figures of a sweep. A column without a figure has failed. */
final class SweepTable {
  private final Sizes sizes;
  private final boolean hasBaseline;
  private final List<String> lines = new ArrayList<>();

  SweepTable(Sizes sizes, boolean hasBaseline) {
    this.sizes = sizes;
    this.hasBaseline = hasBaseline;
    lines.add(
        line("Work, seed " + sizes.seed(), "Lockstep", "Baseline", "Peer", "Peer is", "Share"));
    lines.add(line("---", "---:", "---:", "---:", "---", "---:"));
  }

  /** Adds a row, and returns its line. The share is Lockstep's rate divided by the peer's. */
  String add(Row row, Map<Side.Column, Figure> figures) {
    Figure own = figures.get(Side.Column.LOCKSTEP);
    Figure peer = figures.get(Side.Column.PEER);
    String share = "";
    if (own != null && peer != null) {
      double ratio = own.value() / peer.value();
      share = String.format(Locale.ROOT, "%.2f", row.isTime() ? 1 / ratio : ratio);
    }
    String baseline = cell(figures.get(Side.Column.BASELINE));
    lines.add(line(row.describe(sizes), cell(own), baseline, cell(peer), row.peer.text, share));
    return lines.getLast();
  }

  String markdown() {
    return String.join("\n", lines) + "\n";
  }

  private static String cell(@Nullable Figure figure) {
    return figure == null ? "failed" : figure.number();
  }

  private String line(String work, String own, String baseline, String... rest) {
    String ours = hasBaseline ? own + " | " + baseline : own;
    return "| " + work + " | " + ours + " | " + String.join(" | ", rest) + " |";
  }
}
