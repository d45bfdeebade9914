package io.lockstep.raft;

import org.jspecify.annotations.Nullable;

/**
 * Checks conditions that the protocol guarantees. The checks also run in production: if a condition
 * does not hold, there is a bug, and the node stops.
 */
public final class Invariant {
  private Invariant() {}

  /** Thrown if an invariant does not hold. Callers must not catch it and carry on. */
  public static final class Broken extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public Broken(String condition) {
      super(condition);
    }
  }

  /** Throws {@link Broken} unless {@code holds}; {@code condition} describes what must be true. */
  public static void check(boolean holds, String condition) {
    if (!holds) {
      throw new Broken(condition);
    }
  }

  /** As {@link #check(boolean, String)}, with two values for the error message. */
  public static void check(boolean holds, String condition, long left, long right) {
    if (!holds) {
      throw new Broken(condition + ": " + left + ", " + right);
    }
  }

  /** Returns {@code value}; throws {@link Broken} if it is null. */
  public static <T> T present(@Nullable T value, String condition) {
    if (value == null) {
      throw new Broken(condition);
    }
    return value;
  }
}
