package io.lockstep.raft;

import java.util.Arrays;

/**
 * The shortest of the last few samples of a time, because a pause can delay a single one. One
 * thread adds samples; any thread may read the result.
 */
public final class ShortestTime {
  /** There is no sample yet. */
  public static final long UNKNOWN = -1;

  private static final int KEPT = 8;

  private final long[] latest = new long[KEPT];
  private int next;
  private volatile long shortest = UNKNOWN;

  public ShortestTime() {
    Arrays.fill(latest, Long.MAX_VALUE);
  }

  public void add(long nanos) {
    latest[next] = nanos;
    next = (next + 1) % KEPT;
    long minimum = nanos;
    for (long sample : latest) {
      minimum = Math.min(minimum, sample);
    }
    shortest = minimum;
  }

  public long nanos() {
    return shortest;
  }
}
