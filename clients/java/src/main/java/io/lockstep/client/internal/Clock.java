package io.lockstep.client.internal;

/** The source of time for deadlines. Only differences between its readings have a meaning. */
@FunctionalInterface
public interface Clock {
  /** Returns the time in nanoseconds. It never decreases. */
  long nanos();

  /** Returns a clock that also counts while the machine is suspended. */
  static Clock system() {
    return BootClock.SYSTEM;
  }
}
