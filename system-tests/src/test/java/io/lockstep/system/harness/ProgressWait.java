package io.lockstep.system.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Waits for a process as long as it makes progress. Only the time in which the process is idle
 * counts against the timeout, so a slow or busy machine does not fail a test, but a stuck node
 * does.
 */
public final class ProgressWait {
  /** Ends the wait for a process that works without end. */
  private static final Duration WORK_MAX = Duration.ofMinutes(5);

  /** Each poll takes processor time from the process. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(150);

  private final long pid;
  private long idleNanos;
  private long lastPollNanos = System.nanoTime();

  private ProgressWait(long pid) {
    this.pid = pid;
  }

  /** Returns whether the condition became true before the process was idle for {@code idleMax}. */
  public static boolean until(Process process, Duration idleMax, BooleanSupplier condition) {
    ProgressWait wait = new ProgressWait(process.pid());
    try {
      return Awaitility.await()
          .atMost(idleMax.plus(WORK_MAX))
          .pollDelay(Duration.ofMillis(50))
          .pollInterval(POLL_INTERVAL)
          .until(
              () -> {
                // First look at the process, because the condition may wake it up.
                wait.countIdleTime();
                return condition.getAsBoolean();
              },
              met -> met || wait.idleNanos >= idleMax.toNanos());
    } catch (ConditionTimeoutException endless) {
      return false;
    }
  }

  private void countIdleTime() {
    long now = System.nanoTime();
    try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
      if (threads.noneMatch(ProgressWait::works)) {
        idleNanos += now - lastPollNanos;
      }
    } catch (IOException | UncheckedIOException ended) {
      idleNanos += now - lastPollNanos;
    }
    lastPollNanos = now;
  }

  /** Whether a thread runs, or waits for a processor or the disk. See proc_pid_stat(5). */
  private static boolean works(Path thread) {
    try {
      String stat = Files.readString(thread.resolve("stat"), StandardCharsets.ISO_8859_1);
      String afterName = stat.substring(stat.lastIndexOf(')') + 1);
      return afterName.startsWith(" R") || afterName.startsWith(" D");
    } catch (IOException ended) {
      return false;
    }
  }
}
