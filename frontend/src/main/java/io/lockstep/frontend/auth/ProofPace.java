package io.lockstep.frontend.auth;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/**
 * Limits the guesses with a mechanism that hides the password, such as DIGEST-MD5. There a client
 * that repeats an old password looks like one that guesses, so a refusal would lock out the correct
 * clients of its address. Instead, an origin may fail 10 times at once, and then once a second. Its
 * logins wait for their turn. Not thread-safe.
 */
final class ProofPace {
  private static final int AT_ONCE = 10;
  private static final long NANOS_PER_FAILURE = TimeUnit.SECONDS.toNanos(1);
  private static final int ENTRIES_MAX = 10_000;

  /** The time at which each origin has no failure left. The least recent failure comes first. */
  private final SequencedMap<Login.Origin, Long> clearNanos = new LinkedHashMap<>();

  /** How long the next check for this origin must wait. */
  long waitNanos(Login.Origin origin, long nowNanos) {
    return Math.max(0, owedNanos(origin, nowNanos) - (AT_ONCE - 1) * NANOS_PER_FAILURE);
  }

  void failed(Login.Origin origin, long nowNanos) {
    clearNanos.putLast(origin, nowNanos + owedNanos(origin, nowNanos) + NANOS_PER_FAILURE);
    if (clearNanos.size() > ENTRIES_MAX) {
      clearNanos.pollFirstEntry();
    }
  }

  private long owedNanos(Login.Origin origin, long nowNanos) {
    return Math.max(0, clearNanos.getOrDefault(origin, nowNanos) - nowNanos);
  }
}
