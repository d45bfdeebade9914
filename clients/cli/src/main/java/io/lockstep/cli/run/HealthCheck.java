package io.lockstep.cli.run;

import io.lockstep.cli.common.Durations;
import io.lockstep.cli.common.Output;
import io.lockstep.cli.common.Text;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs the user's check of a leader at intervals, and counts its failures in a row. */
final class HealthCheck implements Watchdog {
  private final ProcessBuilder command;
  private final Duration interval;
  private final Duration timeout;
  private final int failuresMax;
  private final Output output;
  private @Nullable Process running;
  private int failures;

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

  private void start() {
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
    failures = failure == null ? 0 : failures + 1;
    if (failure != null) {
      output.warn("the check " + failure + " (failure " + failures + " of " + failuresMax + ")");
    }
  }

  @Override
  public void close() {
    if (running != null && running.isAlive()) {
      // The shell ends first, or it would go on with its next command.
      List<ProcessHandle> children = running.descendants().toList();
      running.destroyForcibly();
      children.forEach(ProcessHandle::destroyForcibly);
    }
    running = null;
  }

  @Override
  public String cause() {
    return "check failed";
  }
}
