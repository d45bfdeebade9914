package io.lockstep.raft.core;

/**
 * Decides whether reads get a round of their own while earlier rounds are in flight. On a slow link
 * they would otherwise wait for up to two round trips.
 */
final class ReadOverlap {
  private static final int ROUNDS_MAX = 32;

  /** Reads that follow each other more closely share a round. */
  private static final long GAP_NANOS_MIN = 1_000_000;

  private ReadOverlap() {}

  static boolean allows(int roundsInFlight, long nanosSinceLatest) {
    return roundsInFlight < ROUNDS_MAX && nanosSinceLatest >= GAP_NANOS_MIN;
  }
}
