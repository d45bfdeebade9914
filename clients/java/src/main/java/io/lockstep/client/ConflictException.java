package io.lockstep.client;

import org.jspecify.annotations.Nullable;

/** A condition on keys did not hold, so nothing was written. Read them, and decide again. */
public class ConflictException extends LockstepException {
  private static final long serialVersionUID = 1;

  /** Creates an exception with all its properties. */
  public ConflictException(
      String code, Outcome outcome, int status, String message, @Nullable Throwable cause) {
    super(code, outcome, status, message, cause);
  }
}
