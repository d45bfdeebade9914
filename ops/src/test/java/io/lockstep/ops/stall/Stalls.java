package io.lockstep.ops.stall;

import java.util.stream.Collectors;

/** Fails a test whose node has logged a stall. */
public final class Stalls {
  public static final String VARIABLE = "LOCKSTEP_STALL_THRESHOLD";

  /** Far above the default, because test nodes run without the optimizing compiler. */
  static final long THRESHOLD_MILLIS = 5_000;

  public static final String THRESHOLD = THRESHOLD_MILLIS + "ms";

  /** The text that begins the report of a stall. */
  public static final String LINE = "thread stalled for ";

  private static final int REPORT_LINES = 40;

  private Stalls() {}

  /** Throws the report of the first stall in the log of a node, if there is one. */
  public static void assertNone(String node, String log) {
    int start = log.indexOf(LINE);
    if (start >= 0) {
      String report =
          log.substring(start).lines().limit(REPORT_LINES).collect(Collectors.joining("\n"));
      throw new AssertionError(node + ": " + report);
    }
  }
}
