package io.lockstep.raft.peer;

import java.util.Arrays;

/**
 * The round-trip time to a peer: the minimum over the last few pings, because a pause in either
 * process can delay a single ping. Owned by the event loop; any thread may call {@link #nanos}.
 */
final class RoundTrips {
  /** No ping was answered yet. */
  static final long UNKNOWN = -1;

  private static final int KEPT = 8;

  private final long[] latest = new long[KEPT];
  private long pending;
  private long sentNanos;
  private int count;
  private volatile long shortest = UNKNOWN;

  void sent(long ping, long nowNanos) {
    pending = ping;
    sentNanos = nowNanos;
  }

  /** Ignores the answer to any ping but the latest. */
  void answered(long ping, long nowNanos) {
    if (ping != pending) {
      return;
    }
    pending = 0;
    latest[count % KEPT] = nowNanos - sentNanos;
    count++;
    shortest = Arrays.stream(latest, 0, Math.min(count, KEPT)).min().orElseThrow();
  }

  /** The shortest of the last few round trips; {@link #UNKNOWN} before the first. */
  long nanos() {
    return shortest;
  }
}
