package io.lockstep.frontend.request;

/** Whether a request that got an error took effect. */
public enum RequestOutcome {
  /** The request took effect. */
  APPLIED("applied"),
  /** The request did not take effect and never will. */
  NOT_APPLIED("not_applied"),
  /** The request may have taken effect, may still take effect, or may never take effect. */
  UNKNOWN("unknown");

  private final String text;

  RequestOutcome(String text) {
    this.text = text;
  }

  /** The value of the response field {@code outcome}. */
  public String text() {
    return text;
  }
}
