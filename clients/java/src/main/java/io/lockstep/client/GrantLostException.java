package io.lockstep.client;

import org.jspecify.annotations.Nullable;

/** A grant or lease has ended, or is in doubt. Stop the work that it protects. */
public class GrantLostException extends LockstepException {
  private static final long serialVersionUID = 1;

  /** Creates an exception with all its properties. */
  public GrantLostException(
      String code, Outcome outcome, int status, String message, @Nullable Throwable cause) {
    super(code, outcome, status, message, cause);
  }
}
