package io.lockstep.sim;

import io.lockstep.raft.sim.Chance;
import io.lockstep.raft.sim.Fault;
import io.lockstep.raft.sim.RunSettings;

/**
 * The wall clocks of all machines, including those of clients. In many runs, all clocks are set
 * back together at regular intervals.
 *
 * @param intervalNanos the interval in true time
 * @param stepMillis the time by which the clocks are set back
 */
record WorldClock(long intervalNanos, long stepMillis) {
  private static final long MILLI = 1_000_000;
  private static final long BEGIN_MILLIS = 1_000_000_000;

  /**
   * Returns the clocks for a seed. They are not set back in runs with pauses, because cluster time
   * does not show how long a leader was paused.
   */
  static WorldClock of(RunSettings settings) {
    Chance chance = Chance.of(settings.seed(), "world clock");
    long interval = chance.between(500, 4_000);
    boolean staysCorrect = chance.oneIn(4) || settings.plan().has(Fault.PAUSE);
    return new WorldClock(
        interval * MILLI, staysCorrect ? 0 : chance.between(interval / 2, 2 * interval));
  }

  /** Returns the milliseconds that the clocks show at a moment of true time. */
  long millis(long nanos) {
    return BEGIN_MILLIS + nanos / MILLI - nanos / intervalNanos * stepMillis;
  }

  /** Returns the latest time that the clocks showed between two moments of true time. */
  long latest(long from, long to) {
    long latest = Math.max(millis(from), millis(to));
    for (long next = from / intervalNanos + 1; next * intervalNanos <= to; next++) {
      latest = Math.max(latest, millis(next * intervalNanos - 1));
    }
    return latest;
  }
}
