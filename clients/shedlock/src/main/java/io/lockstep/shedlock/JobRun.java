package io.lockstep.shedlock;

import io.lockstep.client.FixedLock;
import io.lockstep.client.WorkResult;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** One run of a job: its lock, and its result if the job has reported one. */
final class JobRun {
  private static final AtomicLong STARTED = new AtomicLong();

  private final long number = STARTED.incrementAndGet();
  private final FixedLock lock;
  private volatile @Nullable WorkResult result;

  JobRun(FixedLock lock) {
    this.lock = lock;
  }

  /** A later run has a greater number. */
  long number() {
    return number;
  }

  FixedLock lock() {
    return lock;
  }

  void setResult(WorkResult stated) {
    result = stated;
  }

  /** As {@link FixedLock#releaseAfter}, and reports the result. */
  boolean releaseAfter(Duration delay) {
    WorkResult known = result;
    if (known != null) {
      lock.trySetResult(known);
    }
    return lock.releaseAfter(delay);
  }
}
