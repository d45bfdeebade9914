package io.lockstep.client;

import org.jspecify.annotations.Nullable;

/**
 * A call failed. The client has already retried it as far as that is safe and its timeout allows.
 *
 * <p>{@link #code()} is an error code of the HTTP API, or one of the client's own:
 *
 * <ul>
 *   <li>{@code unreachable}: no endpoint responded in time; the message names those tried
 *   <li>{@code interrupted}: the thread was interrupted; its flag is still set
 *   <li>{@code closed}: the client, watch or cache is closed
 *   <li>{@code bad-response}: the response did not come from Lockstep
 *   <li>{@code grant-in-doubt}, {@code grant-lost}: a grant is no longer held
 *   <li>{@code result-not-stored}: see {@link TransactionResult}
 * </ul>
 */
public class LockstepException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String code;
  private final Outcome outcome;
  private final int status;

  /** Creates an exception for an error that has no HTTP status. */
  public LockstepException(String code, Outcome outcome, String message) {
    this(code, outcome, 0, message, null);
  }

  /** Creates an exception with all its properties. */
  public LockstepException(
      String code, Outcome outcome, int status, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.code = code;
    this.outcome = outcome;
    this.status = status;
  }

  /** Returns the error code, such as {@code lock-held}. A code never changes its meaning. */
  public String code() {
    return code;
  }

  /** Returns whether any attempt of the call changed the state of the cluster. */
  public Outcome outcome() {
    return outcome;
  }

  /** Returns the HTTP status, or 0 if no response caused the error. */
  public int status() {
    return status;
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }

  @Override
  public String toString() {
    return LockstepException.class.getName() + ": " + code + ": " + getMessage();
  }
}
