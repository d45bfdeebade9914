package io.lockstep.cli.run;

import io.lockstep.cli.common.Durations;
import io.lockstep.cli.common.Output;
import io.lockstep.cli.common.Text;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Runs the user's check of a service at intervals, and counts its failures in a row. */
public final class HealthCheck implements Watchdog {
  private final ProcessBuilder command;
  private final Duration interval;
  private final Duration timeout;
  private final int failuresMax;
  private final Output output;
  private @Nullable Process running;
  private int failures;
  private boolean hasPassed;

  /** The start of the running check, or the end of the last one. */
  private long sinceNanos = System.nanoTime();

  HealthCheck(
      ProcessBuilder command, Duration interval, Duration timeout, int failuresMax, Output output) {
    this.command =
        command
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    this.interval = interval;
    this.timeout = timeout;
    this.failuresMax = failuresMax;
    this.output = output;
  }

  @Override
  public @Nullable String check() {
    Duration elapsed = Duration.ofNanos(System.nanoTime() - sinceNanos);
    if (running == null) {
      if (elapsed.compareTo(interval) >= 0) {
        start();
      }
    } else if (!running.isAlive()) {
      finish(running.exitValue() == 0 ? null : "exited with status " + running.exitValue());
    } else if (elapsed.compareTo(timeout) >= 0) {
      finish("took longer than " + Durations.format(timeout));
    }
    return failures < failuresMax
        ? null
        : "its --check has failed " + Text.count(failures, "time") + " in a row";
  }

  /** Advances as {@link #check} does. The result is false until a check has passed. */
  public boolean isPassing() {
    return check() == null && hasPassed;
  }

  /** Starts a check now. Otherwise the first one starts after an interval. */
  public void start() {
    sinceNanos = System.nanoTime();
    try {
      running = command.start();
      running.getOutputStream().close();
    } catch (IOException | OutOfMemoryError e) { // the last: no new thread
      finish("could not start: " + e.getMessage());
    }
  }

  private void finish(@Nullable String failure) {
    close();
    sinceNanos = System.nanoTime();
    if (failure == null) {
      failures = 0;
      hasPassed = true;
    } else if (failures < failuresMax) {
      failures++;
      output.warn("the check " + failure + " (failure " + failures + " of " + failuresMax + ")");
    }
  }

  @Override
  public void close() {
    if (running != null && running.isAlive()) {
      Processes.killWithChildren(running);
    }
    running = null;
  }

  @Override
  public String cause() {
    return "check failed";
  }
}
