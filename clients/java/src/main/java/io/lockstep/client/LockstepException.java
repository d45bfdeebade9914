package io.lockstep.client;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A call failed. The client has already retried it as far as that is safe and its timeout allows.
 *
 * <p>The common causes have subclasses: {@link BusyException}, {@link GrantLostException}, {@link
 * ConflictException} and {@link UnavailableException}.
 *
 * <p>{@link #code()} is an error code of the HTTP API, or one of the client's own:
 *
 * <ul>
 *   <li>{@code unreachable}: no endpoint responded in time; the message names those tried
 *   <li>{@code interrupted}: the thread was interrupted; its flag is still set
 *   <li>{@code closed}: the client, watch or cache is closed
 *   <li>{@code bad-response}: the response did not come from Lockstep
 *   <li>{@code no-resources}: the process could start no thread or open no socket for the call
 *   <li>{@code grant-in-doubt}, {@code grant-lost}: a grant is no longer held
 *   <li>{@code result-not-stored}: see {@link TransactionResult}
 *   <li>{@code worker-removed}: an operator has removed the worker from its group of shards
 * </ul>
 */
public class LockstepException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String code;
  private final Outcome outcome;
  private final int status;
  private transient @Nullable ApiResponse response;
  private transient @Nullable Json problem;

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

  /** Creates an exception of the subclass that fits the code and the status. */
  public static LockstepException of(
      String code, Outcome outcome, int status, String message, @Nullable Throwable cause) {
    return switch (code) {
      case "lock-held", "period-running", "queue-full", "pool-exhausted" ->
          new BusyException(code, outcome, status, message, cause);
      case "grant-lost",
          "grant-in-doubt",
          "grant-forgotten",
          "not-holder",
          "stale-token",
          "lease-expired",
          "lease-not-found",
          "ticket-ended",
          "ticket-not-found" ->
          new GrantLostException(code, outcome, status, message, cause);
      case "revision-mismatch", "key-exists", "key-missing", "keys-changed", "conditions-false" ->
          new ConflictException(code, outcome, status, message, cause);
      case "unreachable",
          "bad-response",
          "no-resources",
          "answers-full",
          "rate-limited",
          "too-many-connections" ->
          new UnavailableException(code, outcome, status, message, cause);
      default ->
          status == 408 || (status >= 502 && status <= 504)
              ? new UnavailableException(code, outcome, status, message, cause)
              : new LockstepException(code, outcome, status, message, cause);
    };
  }

  /** Creates the exception for an error response, whose body is this problem document. */
  public static LockstepException of(
      ApiResponse response, Json problem, Outcome outcome, String message) {
    String code = problem.text("code", "bad-response");
    LockstepException exception = of(code, outcome, response.status(), message, null);
    exception.response = response;
    exception.problem = problem;
    return exception;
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

  /** Returns the error response, if one caused this exception. */
  public Optional<ApiResponse> response() {
    return Optional.ofNullable(response);
  }

  /**
   * Returns the body of the error response, with fields such as {@code holder} or {@code needs}.
   * Without a response, the object is empty.
   */
  public Json problem() {
    return problem == null ? Json.object() : problem;
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }

  @Override
  public String toString() {
    return getClass().getName() + ": " + code + ": " + getMessage();
  }
}
