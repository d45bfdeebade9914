package io.lockstep.raft.core;

import io.lockstep.raft.Input;

/**
 * A leader's cluster time, in milliseconds. It continues from the last entry of the log and
 * advances with the leader's monotonic clock (compare LogCabin's cluster clock and thesis 6.3).
 *
 * <p>The clock advances only while the leader can process lease renewals, because every holder of a
 * lease must have a chance to renew the lease before it expires. So the clock stands still until a
 * new leader has applied an entry of its term, and while no entry can be committed. After a pause
 * of the process, the clock advances by at most one heartbeat interval.
 */
class ClusterClock {
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final long gapNanosMax;
  private long baseMillis;
  private long elapsedNanos;
  private long nowNanos;

  /** The index of the last entry that was appended because of {@link #stampDue}. */
  private long lastEmptyIndex;

  ClusterClock(long gapNanosMax) {
    this.gapNanosMax = gapNanosMax;
  }

  void start(long lastStampMillis, long nowNanos) {
    this.baseMillis = lastStampMillis;
    this.elapsedNanos = 0;
    this.lastEmptyIndex = 0;
    this.nowNanos = nowNanos;
  }

  /**
   * Advances the clock.
   *
   * @param serving whether the leader could process lease renewals since the last call
   */
  void advanceTo(long nowNanos, boolean serving) {
    elapsedNanos += serving ? Math.min(nowNanos - this.nowNanos, gapNanosMax) : 0;
    this.nowNanos = nowNanos;
  }

  long millis() {
    return baseMillis + elapsedNanos / NANOS_PER_MILLI;
  }

  /**
   * Whether the leader must append an empty entry, to let something expire or to record the cluster
   * time. False while nothing can expire.
   *
   * <p>While the state machine works off a backlog, only one empty entry is in flight. So a command
   * waits for at most one step of that work.
   *
   * @param nextDueMillis as in {@link Input.Applied}
   * @param idleStampMillis the longest time between two entries while something can expire
   */
  boolean stampDue(RaftLog log, long nextDueMillis, long idleStampMillis) {
    if (nextDueMillis == Input.Applied.OVERDUE) {
      return log.applied() >= lastEmptyIndex;
    }
    long lastStamp = log.lastStampMillis();
    long now = millis();
    boolean idle = now - lastStamp >= idleStampMillis;
    boolean overdue = now > nextDueMillis && lastStamp <= nextDueMillis;
    return nextDueMillis != Long.MAX_VALUE && (idle || overdue);
  }

  /** Records the index of the empty entry that {@link #stampDue} has asked for. */
  void stamped(long index) {
    lastEmptyIndex = index;
  }
}
