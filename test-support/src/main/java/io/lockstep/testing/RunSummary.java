package io.lockstep.testing;

import io.lockstep.testing.RunRecords.Skip;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Ends a run: prints its numbers of node processes, and its skipped and failed tests. The argument
 * is the folder of the {@link RunRecords}.
 */
public final class RunSummary {
  /** Keeps {@code mvn verify} short. Unlike a time, a count is the same on every machine. */
  static final int NODE_PROCESSES_MAX = 25;

  private static final int NAMES_PER_REASON_MAX = 4;
  private static final int FAILURES_MAX = 10;

  private RunSummary() {}

  public static void main(String[] args) {
    System.exit(print(Path.of(args[0]), System.out) ? 0 : 1);
  }

  /** Returns whether the run has kept the limit. */
  static boolean print(Path folder, PrintStream out) {
    RunRecords verify = new RunRecords(folder, Group.VERIFY.toString());
    for (String group : verify.groupsWithNodes()) {
      int nodes = new RunRecords(folder, group).nodeProcesses();
      out.printf("The group %s started %d node processes.%n", group, nodes);
    }
    printSkips(verify.skips(), out);
    verify.failures().stream()
        .limit(FAILURES_MAX)
        .forEach(line -> out.println("Failed in " + line));
    if (verify.nodeProcesses() > NODE_PROCESSES_MAX) {
      out.printf(
          "mvn verify may start at most %d node processes: let the new test share a node,"
              + " or move it to another group%n",
          NODE_PROCESSES_MAX);
      return false;
    }
    return true;
  }

  private static void printSkips(List<Skip> skips, PrintStream out) {
    SortedMap<String, SortedSet<String>> testsByReason = new TreeMap<>();
    for (Skip skip : skips) {
      testsByReason.computeIfAbsent(skip.reason(), reason -> new TreeSet<>()).add(skip.test());
    }
    out.println(skips.isEmpty() ? "No test was skipped." : "These tests were skipped:");
    testsByReason.forEach((reason, tests) -> {
      List<String> names = new ArrayList<>(tests.stream().limit(NAMES_PER_REASON_MAX).toList());
      if (tests.size() > names.size()) {
        names.add("and " + (tests.size() - names.size()) + " more");
      }
      out.println("  " + reason + ": " + String.join(", ", names));
    });
  }
}
