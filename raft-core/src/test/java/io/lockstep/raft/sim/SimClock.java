package io.lockstep.raft.sim;

import io.lockstep.raft.node.NodeClock;

/**
 * The monotonic clock of one machine. It has its own start value and runs slightly fast or slow.
 */
public final class SimClock implements NodeClock {
  private final Simulation simulation;
  private final long zero;
  private final long driftPpm;

  /**
   * Creates a clock.
   *
   * @param zero the arbitrary reading of the clock when the run begins
   * @param driftPpm how fast the clock runs, in parts per million; negative if it runs slow
   */
  public SimClock(Simulation simulation, long zero, long driftPpm) {
    this.simulation = simulation;
    this.zero = zero;
    this.driftPpm = driftPpm;
  }

  @Override
  public long nanoTime() {
    long now = simulation.now();
    return zero + now + now / 1_000 * driftPpm / 1_000;
  }

  /**
   * Returns the true time at which this clock showed {@code nanos}, or up to a few microseconds
   * earlier.
   */
  public long trueTimeOf(long nanos) {
    double rate = 1 + driftPpm / 1e6;
    return (long) ((nanos - zero) / rate) - 1_000;
  }

  /** Returns the true time that passes while this clock advances by {@code nanos}. */
  long trueNanos(long nanos) {
    return nanos - nanos / 1_000 * driftPpm / 1_000;
  }
}
