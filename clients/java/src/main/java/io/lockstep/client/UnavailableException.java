package io.lockstep.client;

import org.jspecify.annotations.Nullable;

/**
 * The cluster was unreachable, had no leader or was overloaded until the timeout. The same call can
 * succeed later. Check {@link #outcome} before you repeat a write.
 */
public class UnavailableException extends LockstepException {
  private static final long serialVersionUID = 1;

  /** Creates an exception with all its properties. */
  public UnavailableException(
      String code, Outcome outcome, int status, String message, @Nullable Throwable cause) {
    super(code, outcome, status, message, cause);
  }
}
