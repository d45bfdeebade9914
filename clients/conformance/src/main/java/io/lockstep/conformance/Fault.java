package io.lockstep.conformance;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/** Tells the proxy how to treat the next requests that match a pattern. */
final class Fault {
  /** The treatment of a request. */
  enum Action {
    /** Closes the connection, and does not forward the request. */
    DROP_REQUEST,
    /** Forwards the request when the network heals, even if its client has given up. */
    DELAY_REQUEST,
    /** Forwards the request twice, and returns the second answer. */
    DUPLICATE_REQUEST,
    /** Answers 503, and does not forward the request. */
    REFUSE,
    /** Closes the connection when the node has answered. */
    DROP_ANSWER,
    /** Answers 200 with a given line, and does not forward the request. */
    REPLACE_ANSWER,
    /** Forwards the answer late. */
    DELAY_ANSWER,
    /** Closes the connection after a given text of the answer. */
    CUT_ANSWER,
    /** Forwards nothing after a given text of the answer, and leaves the connection open. */
    STALL_ANSWER
  }

  final Action action;
  final long delayMs;
  final String text;
  private final Pattern pattern;
  private final AtomicInteger left;

  Fault(Action action, Pattern pattern, int times, long delayMs, String text) {
    this.action = action;
    this.pattern = pattern;
    this.left = new AtomicInteger(times);
    this.delayMs = delayMs;
    this.text = text;
  }

  /** Whether the fault applies to this request. If it does, it has one use less. */
  boolean take(ProxiedRequest request) {
    return request.matches(pattern) && left.getAndUpdate(n -> Math.max(0, n - 1)) > 0;
  }
}
