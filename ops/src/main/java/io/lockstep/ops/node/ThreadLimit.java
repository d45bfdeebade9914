package io.lockstep.ops.node;

import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.systemd.JournalLevel;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/**
 * Handles the operating system's refusal of a new thread, which Java reports as an {@link
 * OutOfMemoryError}. A start ends with a message. A running node uses the threads that it has.
 */
public final class ThreadLimit {
  /** The time without attempts after a refusal. The JVM prints two lines for each attempt. */
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static volatile long nextAttemptNanos = System.nanoTime();

  private ThreadLimit() {}

  /** Ends the process if a refused thread has caused {@code failure}. Starts no shutdown hook. */
  public static void exitIfCauseOf(Throwable failure) {
    if (ErrorMessage.isLackOfThreads(failure)) {
      LogQueue.ofProcess().stop();
      System.err.println(JournalLevel.ofError("lockstep: " + ErrorMessage.NO_THREAD));
      Runtime.getRuntime().halt(ExitCode.FATAL.status());
    }
  }

  /** Starts a daemon thread. Returns false at the limit. */
  static boolean tryStart(String name, Runnable task) {
    return attempt(() -> Thread.ofPlatform().daemon().name(name).start(task));
  }

  /**
   * Creates a pool with one thread. It grows to {@code size} threads as far as the limit allows.
   */
  static ExecutorService newPool(ThreadFactory threads, int size) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            size, size, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads) {
          @Override
          public void execute(Runnable task) {
            if (isShutdown()) {
              super.execute(task);
            } else if (!attempt(() -> super.execute(task))) {
              getQueue().add(task);
            }
          }
        };
    pool.prestartCoreThread();
    return pool;
  }

  private static boolean attempt(Runnable start) {
    if (System.nanoTime() - nextAttemptNanos < 0) {
      return false;
    }
    try {
      start.run();
      return true;
    } catch (OutOfMemoryError refused) {
      if (!ErrorMessage.isLackOfThreads(refused)) {
        throw refused;
      }
      nextAttemptNanos = System.nanoTime() + PAUSE_NANOS;
      // A static logger would start the logging even if the program only exits here.
      LoggerFactory.getLogger(ThreadLimit.class)
          .warn("{}. The node goes on with the threads that it has", ErrorMessage.NO_THREAD);
      return false;
    }
  }
}
