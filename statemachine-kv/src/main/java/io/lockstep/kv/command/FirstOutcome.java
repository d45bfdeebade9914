package io.lockstep.kv.command;

/**
 * Tells a client that retries a request whether the first attempt took effect. The result of a
 * retry does not always show this, because it describes the current state. For example, it is a
 * failure if the first attempt created a lease that has ended since.
 */
public enum FirstOutcome {
  /** The result shows the outcome. */
  SHOWN_BY_RESULT,
  /** The request took effect, although the result is a failure. */
  APPLIED,
  /** The result is a failure, but the request may have taken effect. */
  UNKNOWN
}
