package io.lockstep.conformance;

import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Repeats a probe and records when it was slow, so that no check blames a client for a pause. */
final class Pauses implements AutoCloseable {
  private static final long INTERVAL_MS = 100;
  private static final long CYCLE_MAX_MS = INTERVAL_MS + 250;

  private final Queue<Span> pauses = new ConcurrentLinkedQueue<>();
  private final Queue<Long> cycleEndsMs = new ConcurrentLinkedQueue<>();
  private volatile long cycleStartMs = BootClock.millis();
  private volatile boolean closed;

  private Pauses() {}

  static Pauses start(Concurrently.Job probe) {
    Pauses pauses = new Pauses();
    Thread.startVirtualThread(() -> pauses.repeat(probe));
    return pauses;
  }

  /** A probe that hangs or has failed counts as a pause from its start on. */
  boolean overlap(Span span) {
    Span open = new Span(cycleStartMs, BootClock.millis());
    return (open.lengthMs() > CYCLE_MAX_MS && open.overlaps(span))
        || pauses.stream().anyMatch(span::overlaps);
  }

  /** The number of probes that have succeeded in this time. */
  long probesIn(Span span) {
    return cycleEndsMs.stream().filter(span::contains).count();
  }

  @Override
  public void close() {
    closed = true;
  }

  private void repeat(Concurrently.Job probe) {
    try {
      while (!closed) {
        probe.run();
        Thread.sleep(INTERVAL_MS);
        Span cycle = new Span(cycleStartMs, BootClock.millis());
        if (cycle.lengthMs() > CYCLE_MAX_MS) {
          pauses.add(cycle);
        }
        cycleStartMs = cycle.untilMs();
        cycleEndsMs.add(cycleStartMs);
      }
    } catch (IOException | InterruptedException e) {
      if (!closed) {
        System.err.println("The probe for pauses has failed: " + e);
      }
    }
  }
}
