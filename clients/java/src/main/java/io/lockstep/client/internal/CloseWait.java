package io.lockstep.client.internal;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * A wait in a {@code close} method. It ends early if a grant is about to end, because the program
 * may rely on its exit to stop the work.
 */
final class CloseWait {
  private static final long POLL_NANOS = 5_000_000;

  private final long end;
  private final BooleanSupplier isUrgent;

  CloseWait(Duration limit, BooleanSupplier isUrgent) {
    this.end = System.nanoTime() + limit.toNanos();
    this.isUrgent = isUrgent;
  }

  /** Returns whether the condition holds in time. An interrupt stays set. */
  boolean until(BooleanSupplier condition) {
    boolean interrupted = false;
    untilInterruptOr(condition);
    while (Thread.interrupted()) {
      interrupted = true;
      untilInterruptOr(condition);
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return condition.getAsBoolean();
  }

  void untilInterruptOr(BooleanSupplier condition) {
    while (!condition.getAsBoolean()
        && end - System.nanoTime() > 0
        && !isUrgent.getAsBoolean()
        && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  /** Whether a thread cannot end before this one: it is this one, or it waits in {@code exit}. */
  static boolean dependsOnCaller(Thread thread) {
    return thread.equals(Thread.currentThread())
        || Stream.of(thread.getStackTrace())
            .anyMatch(frame -> frame.getClassName().equals("java.lang.Shutdown"));
  }
}
