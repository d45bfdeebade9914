package io.lockstep.service;

import java.util.function.LongSupplier;

/** Clamps wall clock readings to the range that the binary formats can store. */
final class WallClock {
  /** The latest supported time, which is in the year 2248. */
  private static final long MILLIS_MAX = 1L << 43;

  private WallClock() {}

  /** Milliseconds since 1970. */
  static long millis(LongSupplier clock) {
    return Math.clamp(clock.getAsLong(), 0, MILLIS_MAX);
  }
}
