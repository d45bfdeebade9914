package io.lockstep.linearizability;

import org.jspecify.annotations.Nullable;

/**
 * The behaviour of one object whose calls are executed one after the other.
 *
 * @param <S> its state; immutable, compared by {@code equals}
 * @param <C> a call
 * @param <R> a response
 */
public interface Model<S, C, R> {
  S initial();

  /**
   * Returns the state after {@code call} returned {@code response} in {@code state}, or null if
   * that response is impossible there. If {@code response} is null, it is unknown. Then the result
   * is the state after the call took effect, or null if the call would change nothing.
   */
  @Nullable S step(S state, C call, @Nullable R response);

  /** Whether a call with this response changes nothing, in every state that allows the response. */
  boolean isReadOnly(C call, R response);
}
