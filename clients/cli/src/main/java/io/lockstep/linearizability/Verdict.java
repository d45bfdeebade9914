package io.lockstep.linearizability;

/** The result of checking a history. */
public sealed interface Verdict {
  /** Some order of the calls explains every response. */
  record Legal() implements Verdict {}

  /**
   * No order of the calls explains every response. {@code explanation} shows where the longest
   * attempt ended.
   */
  record Illegal(String explanation) implements Verdict {}

  /**
   * The search reached its step limit and proves nothing. Where a proof is required, this is a
   * failure.
   */
  record Undecided(long steps) implements Verdict {}

  default boolean isLegal() {
    return this instanceof Legal;
  }
}
