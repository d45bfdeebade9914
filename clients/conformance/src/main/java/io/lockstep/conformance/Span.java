package io.lockstep.conformance;

/** An interval on {@code CLOCK_BOOTTIME}. */
record Span(long fromMs, long untilMs) {
  long lengthMs() {
    return untilMs - fromMs;
  }

  boolean overlaps(Span other) {
    return fromMs <= other.untilMs && other.fromMs <= untilMs;
  }

  boolean contains(long timeMs) {
    return fromMs <= timeMs && timeMs <= untilMs;
  }
}
