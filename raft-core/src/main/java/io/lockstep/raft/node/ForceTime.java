package io.lockstep.raft.node;

import java.util.concurrent.TimeUnit;

/** How long the log's disk takes for a force. The log loop measures; any thread may read. */
final class ForceTime {
  /** An idle disk may have recovered, so a measurement counts only for this long. */
  private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(10);

  private record State(boolean running, long sinceNanos, long lastNanos, long previousNanos) {}

  private volatile State state = new State(false, 0, 0, 0);

  void begin(long nowNanos) {
    State before = state;
    boolean valid = nowNanos - before.sinceNanos() <= VALID_NANOS;
    state = new State(true, nowNanos, valid ? before.lastNanos() : 0, before.previousNanos());
  }

  /** Returns the duration of the force that has ended. */
  long end(long nowNanos) {
    State before = state;
    long nanos = nowNanos - before.sinceNanos();
    state = new State(false, nowNanos, nanos, before.lastNanos());
    return nanos;
  }

  /**
   * The shorter of the last two forces, so that a single slow one counts only while it lasts; or
   * the age of the force in progress if that is longer.
   */
  long nanos(long nowNanos) {
    State current = state;
    long age = nowNanos - current.sinceNanos();
    long recent = Math.min(current.lastNanos(), current.previousNanos());
    if (current.running()) {
      return Math.max(age, recent);
    }
    return age <= VALID_NANOS ? recent : 0;
  }
}
