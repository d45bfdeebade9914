package io.lockstep.raft.node;

/**
 * Decides whether the log is busy: whether forces follow each other so closely that other work can
 * wait for the next one. The log loop owns it, and any thread may call {@link #isBusy}.
 */
final class LogActivity {
  /** The log is busy if so many intervals in a row had at least {@link #BUSY_FORCES} forces. */
  private static final int BUSY_INTERVALS = 10;

  private static final int BUSY_FORCES = 4;

  private long busyIntervals;
  private volatile boolean isBusy;

  boolean isBusy() {
    return isBusy;
  }

  /** Takes the number of forces between two checks for idleness. */
  void intervalEnded(long forces) {
    busyIntervals = forces >= BUSY_FORCES ? busyIntervals + 1 : 0;
    isBusy = busyIntervals >= BUSY_INTERVALS;
  }
}
