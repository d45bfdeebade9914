package io.lockstep.cli.keys;

import io.lockstep.cli.common.Color;
import io.lockstep.cli.common.Output;
import io.lockstep.cli.common.Text;
import io.lockstep.cli.common.Times;
import io.lockstep.cli.history.ValueDifference;
import io.lockstep.client.KeyValue;
import io.lockstep.client.Revert.Action;
import io.lockstep.client.Revert.Difference;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** Prints the preview of a revert or an undo for people. */
public record RevertOutput(Output output, Times times) {
  private static final int LINES_MAX = 20;
  private static final int WIDTH_MAX = 160;

  void print(RevertPreview preview) {
    output.line(preview.heading() + ":");
    List<Difference> differences = preview.differences();
    for (int i = 0; i < differences.size(); i++) {
      print(differences.get(i), preview.reasonToSkip(i));
    }
    long all = Arrays.stream(Action.values()).mapToLong(preview::count).sum();
    if (all > differences.size()) {
      output.line("... and " + Text.count(all - differences.size(), "more key") + " (see --limit)");
    }
    output.line(
        "%d to create, %d to update, %d to delete, %d to skip."
            .formatted(
                preview.count(Action.CREATE),
                preview.count(Action.UPDATE),
                preview.count(Action.DELETE),
                preview.count(Action.SKIP)));
  }

  private void print(Difference difference, String skipReason) {
    String heading = difference.action().name().toLowerCase(Locale.ROOT) + " " + difference.key();
    if (difference.action() == Action.SKIP) {
      output.line(Color.YELLOW, heading + ": " + skipReason);
      return;
    }
    KeyValue current = difference.current().orElse(null);
    KeyValue target = difference.target().orElse(null);
    output.line(
        Color.BOLD,
        current == null ? heading : heading + " (" + KeyOutput.lastPut(current, times) + ")");
    if (current != null && target != null) {
      ValueDifference values = ValueDifference.of(current.value(), target.value());
      print(Color.RED, "-", values.before());
      print(Color.GREEN, "+", values.after());
      printIfDifferent("content type", current.contentType(), target.contentType());
      printIfDifferent("lease", current.lease().orElse("none"), target.lease().orElse("none"));
    } else if (current != null) {
      print(Color.RED, "-", ValueDifference.lines(current.value()));
      printIfDifferent("lease", current.lease().orElse("none"), "none");
    } else if (target != null) {
      print(Color.GREEN, "+", ValueDifference.lines(target.value()));
      printIfDifferent("lease", "none", target.lease().orElse("none"));
    }
  }

  private void printIfDifferent(String name, String current, String target) {
    if (!current.equals(target)) {
      output.line("  " + name + ": " + current + " -> " + target);
    }
  }

  /** Prints the first lines of a value, each after a sign. */
  public void print(Color color, String sign, List<String> lines) {
    for (String line : lines.subList(0, Math.min(LINES_MAX, lines.size()))) {
      boolean fits = line.codePointCount(0, line.length()) <= WIDTH_MAX;
      String shown = fits ? line : line.substring(0, line.offsetByCodePoints(0, WIDTH_MAX)) + "...";
      output.line(color, "  " + sign + " " + shown);
    }
    if (lines.size() > LINES_MAX) {
      output.line("    ... and " + Text.count(lines.size() - LINES_MAX, "more line"));
    }
  }
}
