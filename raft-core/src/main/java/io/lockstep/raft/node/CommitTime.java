package io.lockstep.raft.node;

import io.lockstep.raft.ShortestTime;

/**
 * Measures the time of a commit from the number of proposals in flight. It times one batch at a
 * time, and relies on proposals ending in their order. Owned by the raft loop.
 */
final class CommitTime {
  private final ShortestTime shortest = new ShortestTime();
  private int inFlight;

  /** The proposals in flight up to the end of the timed batch; 0 if no batch is timed. */
  private int awaited;

  private long beganNanos;

  /** Call this before and after each new batch. */
  void observe(int nowInFlight, long nowNanos) {
    int ended = inFlight - nowInFlight;
    inFlight = nowInFlight;
    if (awaited == 0 && ended < 0) {
      awaited = inFlight;
      beganNanos = nowNanos;
    } else if (awaited > 0 && ended > 0) {
      awaited = Math.max(0, awaited - ended);
      if (awaited == 0) {
        shortest.add(nowNanos - beganNanos);
      }
    }
  }

  /** The shortest recent commit; negative before the first. */
  long nanos() {
    return shortest.nanos();
  }
}
