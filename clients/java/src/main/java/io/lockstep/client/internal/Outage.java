package io.lockstep.client.internal;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** The time for which all calls have failed. It lets the pauses grow across calls. */
final class Outage {
  private static final long PAUSE_MAX = Duration.ofSeconds(5).toNanos();

  /** After this time without a failure, the next one begins a new outage. */
  private static final long MEMORY = Duration.ofMinutes(1).toNanos();

  private record Span(long began, long lastFault) {}

  private final Clock clock;
  private volatile @Nullable Span span;

  Outage(Clock clock) {
    this.clock = clock;
  }

  /** Records a failure, and returns random nanoseconds of up to a quarter of the outage. */
  long nextPause() {
    Span known = span;
    long now = clock.nanos();
    long began = known == null || now - known.lastFault > MEMORY ? now : known.began;
    span = new Span(began, now);
    long limit = Math.max(1, Math.min((now - began) / 4, PAUSE_MAX));
    return ThreadLocalRandom.current().nextLong(limit / 2, limit);
  }

  void end() {
    span = null;
  }
}
