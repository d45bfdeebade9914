package io.lockstep.ops.stall;

import java.util.concurrent.atomic.AtomicLong;

/** The stalls and the longest turn of one kind of thread. Only the detector's thread writes. */
public final class TurnStats {
  private final AtomicLong stalls = new AtomicLong();
  private final AtomicLong longestNanos = new AtomicLong();
  private volatile long longestOfLastWindowNanos;

  TurnStats() {}

  /** The number of turns that have exceeded the threshold. */
  public long stalls() {
    return stalls.get();
  }

  /** The CPU time of the longest turn in the present window and in the one before it. */
  public long longestNanos() {
    return Math.max(longestNanos.get(), longestOfLastWindowNanos);
  }

  void countStall() {
    stalls.incrementAndGet();
  }

  void recordTurn(long nanos) {
    longestNanos.accumulateAndGet(nanos, Math::max);
  }

  void beginWindow() {
    longestOfLastWindowNanos = longestNanos.get();
    longestNanos.set(0);
  }
}
