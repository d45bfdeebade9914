package io.lockstep.system.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Waits for a process as long as it makes progress. Only the time in which the process and its
 * descendants are idle counts against the timeout, so a slow or busy machine does not fail a test,
 * but a stuck node does.
 */
public final class ProgressWait {
  /** Ends the wait for a process that works without end. */
  private static final Duration WORK_MAX = Duration.ofMinutes(5);

  /** Ends the wait for a process that writes without end. */
  private static final Duration OUTPUT_MAX = Duration.ofMinutes(30);

  /** Most programs exit within this time, and need no poll. */
  private static final Duration EXIT_WAIT = Duration.ofMillis(500);

  /** Each poll takes processor time from the process. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(150);

  private final ProcessHandle process;
  private long idleNanos;
  private long lastPollNanos = System.nanoTime();

  private ProgressWait(ProcessHandle process) {
    this.process = process;
  }

  /** Returns whether the condition became true before the process was idle for {@code idleMax}. */
  public static boolean until(Process process, Duration idleMax, Callable<Boolean> condition) {
    ProgressWait wait = new ProgressWait(process.toHandle());
    try {
      return Awaitility.await()
          .dontCatchUncaughtExceptions()
          .atMost(idleMax.plus(WORK_MAX))
          .pollDelay(Duration.ofMillis(50))
          .pollInterval(POLL_INTERVAL)
          .until(
              () -> {
                // First look at the process, because the condition may wake it up.
                wait.countIdleTime();
                return condition.call();
              },
              met -> met || wait.idleNanos >= idleMax.toNanos());
    } catch (ConditionTimeoutException endless) {
      return false;
    }
  }

  /** Returns whether the process has exited before it was idle for {@code idleMax}. */
  public static boolean untilExit(Process process, Duration idleMax) throws InterruptedException {
    return untilExit(process, idleMax, () -> 0);
  }

  /**
   * Like {@link #untilExit(Process, Duration)}, but each new output starts the timeout again. A
   * program that mostly waits for a node shows its progress only in this way.
   */
  public static boolean untilExit(Process process, Duration idleMax, LongSupplier outputBytes)
      throws InterruptedException {
    long start = System.nanoTime();
    boolean progresses = true;
    long seen = 0;
    while (progresses && !process.waitFor(EXIT_WAIT)) {
      long before = seen;
      progresses =
          System.nanoTime() - start < OUTPUT_MAX.toNanos()
              && until(
                  process, idleMax, () -> !process.isAlive() || outputBytes.getAsLong() != before);
      seen = outputBytes.getAsLong();
    }
    return progresses;
  }

  private void countIdleTime() {
    long now = System.nanoTime();
    if (!hasWorkingThread(process)
        && process.descendants().noneMatch(ProgressWait::hasWorkingThread)) {
      idleNanos += now - lastPollNanos;
    }
    lastPollNanos = now;
  }

  private static boolean hasWorkingThread(ProcessHandle process) {
    Path folder = Path.of("/proc", Long.toString(process.pid()), "task");
    try (Stream<Path> threads = Files.list(folder)) {
      return threads.anyMatch(ProgressWait::works);
    } catch (IOException | UncheckedIOException ended) {
      return false;
    }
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
