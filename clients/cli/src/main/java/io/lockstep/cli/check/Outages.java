package io.lockstep.cli.check;

import java.util.concurrent.atomic.AtomicReference;

/** Finds the longest time without a success. Times are microseconds from 0. Thread-safe. */
final class Outages {
  record Outage(long start, long length) {}

  private record State(long lastSuccess, Outage longest) {
    State until(long now) {
      long length = now - lastSuccess;
      return new State(
          Math.max(lastSuccess, now),
          length > longest.length() ? new Outage(lastSuccess, length) : longest);
    }
  }

  private final AtomicReference<State> state =
      new AtomicReference<>(new State(0, new Outage(0, 0)));

  void succeeded(long now) {
    state.updateAndGet(before -> before.until(now));
  }

  boolean hasSuccess() {
    return state.get().lastSuccess() > 0;
  }

  /** Returns the time since the last success. */
  long current(long now) {
    return now - state.get().lastSuccess();
  }

  /** Returns the longest outage, which may be the one that still lasts. */
  Outage longest(long now) {
    return state.get().until(now).longest();
  }
}
