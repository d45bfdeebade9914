package io.lockstep.cli.agent;

import java.time.Duration;

/** Decides when a sync updates its files. Times are those of {@link System#nanoTime}. */
final class UpdateTimer {
  private static final long QUIET_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long DELAY_NANOS_MAX = Duration.ofSeconds(5).toNanos();
  private static final int RETRY_SECONDS_MAX = 30;

  private boolean hasChanges;
  private long firstChange;
  private long lastChange;

  /** The pause after the last update, or 0 if that has succeeded. */
  private int retrySeconds;

  private long failedAt;

  void changed(long now) {
    firstChange = hasChanges ? firstChange : now;
    lastChange = now;
    hasChanges = true;
  }

  /** Changes are due after a quiet second, and at the latest 5 s after the first one. */
  boolean isDue(long now) {
    if (hasChanges) {
      return now - lastChange >= QUIET_NANOS || now - firstChange >= DELAY_NANOS_MAX;
    }
    return retrySeconds > 0 && now - failedAt >= Duration.ofSeconds(retrySeconds).toNanos();
  }

  void succeeded() {
    hasChanges = false;
    retrySeconds = 0;
  }

  /** Returns the pause before the next attempt. A change shortens it. */
  Duration failed(long now) {
    hasChanges = false;
    failedAt = now;
    retrySeconds = Math.min(Math.max(1, 2 * retrySeconds), RETRY_SECONDS_MAX);
    return Duration.ofSeconds(retrySeconds);
  }
}
