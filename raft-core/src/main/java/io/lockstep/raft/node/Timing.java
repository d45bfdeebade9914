package io.lockstep.raft.node;

import io.lockstep.raft.Invariant;

/**
 * How long the steps of one command took on the leader. The queue, replicate and apply times add up
 * to the total time; the force is part of the replicate time.
 *
 * @param queueNanos from the proposal until its entry was appended and sent
 * @param forceNanos from the end of the queue time until the entry was on the leader's disk; {@link
 *     #NOT_FORCED} if the entry was committed before it reached that disk
 * @param replicateNanos from the end of the queue time until the entry was committed
 * @param applyNanos from the commit until readers could see the effect
 */
public record Timing(long queueNanos, long forceNanos, long replicateNanos, long applyNanos) {
  /** The other members had committed the entry before it was on the leader's disk. */
  public static final long NOT_FORCED = -1;

  public Timing {
    Invariant.check(queueNanos >= 0, "queueNanos must not be negative", queueNanos, 0);
    Invariant.check(forceNanos >= NOT_FORCED, "forceNanos is out of range", forceNanos, NOT_FORCED);
    Invariant.check(replicateNanos >= 0, "replicateNanos must not be negative", replicateNanos, 0);
    Invariant.check(applyNanos >= 0, "applyNanos must not be negative", applyNanos, 0);
  }

  /**
   * Returns a copy with {@code nanos} added to the queue time, for a caller that waited before it
   * proposed.
   */
  public Timing afterWaiting(long nanos) {
    return new Timing(queueNanos + Math.max(0, nanos), forceNanos, replicateNanos, applyNanos);
  }
}
