package io.lockstep.conformance;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The properties that one random program has broken, each with its evidence. */
final class Violations {
  static final String UNGUARDED = "a block ran without its grant";
  static final String LEFT_BEHIND = "something stayed held or renewed";
  static final String NEEDLESS_LOSS = "a grant was lost although new connections worked";
  static final String SWALLOWED = "an interrupt, signal or exception did not reach the program";
  static final String UNSTOPPED = "work went on after the loss of its grant";
  static final String UNBOUNDED = "waits took a connection each";
  static final String WRONG_OUTCOME = "an outcome was reported wrongly";

  private final Queue<String> lines = new ConcurrentLinkedQueue<>();

  void add(String property, String evidence) {
    lines.add(property + ": " + evidence);
  }

  boolean isEmpty() {
    return lines.isEmpty();
  }

  @Override
  public String toString() {
    return String.join("\n  ", lines);
  }
}
