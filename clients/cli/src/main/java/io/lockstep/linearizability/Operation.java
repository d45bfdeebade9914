package io.lockstep.linearizability;

import org.jspecify.annotations.Nullable;

/**
 * One call of a client, and its response.
 *
 * @param client the caller, which makes one call at a time
 * @param call the request
 * @param response null if the outcome is unknown: the call may take effect at any time after its
 *     invocation, or never
 * @param invokedAt when the call began, by any clock that orders all events of the history
 * @param returnedAt when the response arrived; {@link #NEVER} if the outcome is unknown
 */
public record Operation<C, R>(
    String client, C call, @Nullable R response, long invokedAt, long returnedAt) {
  /** The return time of a call whose outcome is unknown. */
  public static final long NEVER = Long.MAX_VALUE;

  public Operation {
    if ((response == null) != (returnedAt == NEVER) || invokedAt > returnedAt) {
      throw new IllegalArgumentException(
          "the response and the times contradict each other: "
              + call
              + " "
              + invokedAt
              + " "
              + returnedAt);
    }
  }

  /** Creates a call with a response. */
  public static <C, R> Operation<C, R> answered(
      String client, C call, R response, long invokedAt, long returnedAt) {
    return new Operation<>(client, call, response, invokedAt, returnedAt);
  }

  /** Creates a call with an unknown outcome. */
  public static <C, R> Operation<C, R> unknown(String client, C call, long invokedAt) {
    return new Operation<>(client, call, null, invokedAt, NEVER);
  }

  public boolean isAnswered() {
    return response != null;
  }
}
