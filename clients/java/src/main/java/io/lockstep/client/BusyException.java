package io.lockstep.client;

import org.jspecify.annotations.Nullable;

/** Other clients have the lock, permits, leadership, period or worker ids. Try again later. */
public class BusyException extends LockstepException {
  private static final long serialVersionUID = 1;

  /** Creates an exception with all its properties. */
  public BusyException(
      String code, Outcome outcome, int status, String message, @Nullable Throwable cause) {
    super(code, outcome, status, message, cause);
  }
}
