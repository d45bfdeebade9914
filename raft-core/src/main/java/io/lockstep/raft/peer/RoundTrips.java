package io.lockstep.raft.peer;

import io.lockstep.raft.ShortestTime;

/**
 * The round-trip time to a peer: the minimum over the last few pings, because a pause in either
 * process can delay a single ping. Owned by the event loop; any thread may call {@link #nanos}.
 */
final class RoundTrips {
  /** No ping was answered yet. */
  static final long UNKNOWN = ShortestTime.UNKNOWN;

  private final ShortestTime shortest = new ShortestTime();
  private long pending;
  private long sentNanos;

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
    shortest.add(nowNanos - sentNanos);
  }

  /** The shortest of the last few round trips; {@link #UNKNOWN} before the first. */
  long nanos() {
    return shortest.nanos();
  }
}
