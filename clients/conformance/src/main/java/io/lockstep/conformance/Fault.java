package io.lockstep.conformance;

import com.fasterxml.jackson.databind.JsonNode;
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
    /** Answers with a status and body of its own, as a proxy without a node does. */
    INTERCEPT_REQUEST,
    /** Forwards the request, but answers with a status and body of its own. */
    INTERCEPT_ANSWER,
    /** Adds a given header line to the answer. */
    ADD_HEADER,
    /** Replaces {@code renew_after_ms} in the answer, which the node chooses by its load. */
    SET_RENEW_AFTER,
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
  final int status;
  private final int node;
  private final Pattern pattern;
  private final AtomicInteger left;

  /** Takes the further settings from a step {@code fault}. */
  Fault(Action action, Pattern pattern, JsonNode step) {
    this.action = action;
    this.pattern = pattern;
    this.left = new AtomicInteger(step.path("times").asInt(Integer.MAX_VALUE));
    this.delayMs = step.path("ms").asLong();
    this.text = step.path("text").asText();
    this.status = step.path("status").asInt();
    this.node = step.path("node").asInt(-1);
  }

  /** Whether the fault applies to this request. If it does, it has one use less. */
  boolean take(ProxiedRequest request) {
    return (node < 0 || node == request.node)
        && request.matches(pattern)
        && left.getAndUpdate(n -> Math.max(0, n - 1)) > 0;
  }
}
