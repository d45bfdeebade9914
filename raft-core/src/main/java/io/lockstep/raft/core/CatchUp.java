package io.lockstep.raft.core;

/**
 * Decides whether a learner is caught up (thesis 4.2.1). A round ends when the learner has all
 * entries that the leader's log had at the start of the round. The learner is caught up if a round
 * takes less than an election timeout. As a voter, it would then not delay a commit by more than
 * that.
 */
final class CatchUp {
  private final long roundNanosMax;
  private long target;
  private long startNanos;
  private boolean caughtUp;
  private long endNanos;

  CatchUp(long roundNanosMax, long lastIndex, long nowNanos) {
    this.roundNanosMax = roundNanosMax;
    this.target = lastIndex;
    this.startNanos = nowNanos;
  }

  /**
   * Records a reply from the learner, whose log matches up to {@code match}. The leader's log ends
   * at {@code lastIndex}.
   */
  void answered(long match, long lastIndex, long nowNanos) {
    if (match >= target) {
      caughtUp = nowNanos - startNanos <= roundNanosMax;
      endNanos = nowNanos;
      startNanos = nowNanos;
      target = lastIndex;
    }
  }

  /** Whether the last round took at most {@code roundNanosMax}, and ended at most that long ago. */
  boolean caughtUp(long nowNanos) {
    return caughtUp && nowNanos - endNanos <= roundNanosMax;
  }
}
