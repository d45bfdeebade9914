package io.lockstep.shedlock;

import io.lockstep.client.FixedLock;
import java.util.concurrent.atomic.AtomicLong;

/** One run of a job. A later run has a greater number. */
record JobRun(long number, FixedLock lock) {
  private static final AtomicLong STARTED = new AtomicLong();

  static JobRun start(FixedLock lock) {
    return new JobRun(STARTED.incrementAndGet(), lock);
  }
}
