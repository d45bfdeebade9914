package io.lockstep.client.internal;

/**
 * The end of a step on a connection. Its clock is {@link System#nanoTime}, or lags behind that by a
 * {@link ProcessorWait}.
 */
final class Deadline {
  static final Clock REAL_TIME = System::nanoTime;

  private final long time;
  private final Clock clock;

  private Deadline(long time, Clock clock) {
    this.time = time;
    this.clock = clock;
  }

  static Deadline after(long nanos, Clock clock) {
    return new Deadline(clock.nanos() + nanos, clock);
  }

  long left() {
    return time - clock.nanos();
  }

  /**
   * Returns at most the time left, and above zero unless the deadline has passed. A clock that lags
   * is slow to read, so this first compares with the given {@link System#nanoTime}.
   */
  long leftAtLeast(long now) {
    return time - now > 0 ? time - now : left();
  }
}
