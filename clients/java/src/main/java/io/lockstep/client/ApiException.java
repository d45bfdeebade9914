package io.lockstep.client;

/** A node has sent an error response. Do not extend this class. */
public abstract class ApiException extends LockstepException {
  private static final long serialVersionUID = 1;

  /** Creates an exception without a cause. */
  protected ApiException(String code, Outcome outcome, int status, String message) {
    super(code, outcome, status, message, null);
  }

  /** Returns the body, with fields such as {@code holder} or {@code needs}. */
  public abstract Json problem();

  /** Returns the response, for its headers. */
  public abstract ApiResponse response();
}
