package io.lockstep.system.faults;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * The result of a run.
 *
 * @param strikes how often the fault was injected and healed
 * @param begun the number of requests sent
 * @param answered the number of requests answered, including those whose condition failed
 * @param unknown the number of mutations whose outcome the client never learned
 * @param transactions the number of transactions on lists, which the other numbers omit
 * @param longestGap the longest time without any response since the first fault
 * @param perSecondBefore responses per second before the first fault
 * @param perSecondAfter responses per second after the last fault
 * @param verdict {@link #HELD}, or a description of the violation
 */
record FaultReport(
    List<FaultKind> kinds,
    int nodes,
    long seed,
    int strikes,
    long begun,
    long answered,
    long unknown,
    long transactions,
    Duration longestGap,
    long perSecondBefore,
    long perSecondAfter,
    String verdict) {
  static final String HELD = "held";

  boolean held() {
    return verdict.equals(HELD);
  }

  String kindText() {
    return kinds.stream().map(FaultKind::label).collect(Collectors.joining("+"));
  }

  /** This result as a row of a table. */
  String row() {
    return String.format(
        Locale.ROOT,
        "| %s | %d | %d | %d | %d | %d | %d | %d, %d | %s |",
        kindText(),
        nodes,
        strikes,
        begun,
        answered,
        unknown,
        longestGap.toMillis(),
        perSecondBefore,
        perSecondAfter,
        verdict);
  }

  static String head() {
    List<String> names =
        List.of(
            "Fault",
            "Nodes",
            "Strikes",
            "Requests",
            "Answered",
            "Unknown",
            "Longest gap, ms",
            "Answers/s before, after",
            "Verdict");
    return "| " + String.join(" | ", names) + " |\n|" + " --- |".repeat(names.size());
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "%-24s nodes %d, seed %d, strikes %d, operations %d, acknowledged %d, unknown %d,"
            + " transactions %d, longest gap %d ms, %d/s before, %d/s after: %s",
        kindText(),
        nodes,
        seed,
        strikes,
        begun,
        answered,
        unknown,
        transactions,
        longestGap.toMillis(),
        perSecondBefore,
        perSecondAfter,
        verdict);
  }
}
