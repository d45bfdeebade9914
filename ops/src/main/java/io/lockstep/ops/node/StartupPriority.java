package io.lockstep.ops.node;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives this process the lowest priority while its node joins a cluster, because nobody waits for
 * that node yet. The low priority ends before the node can become a voter, after a minute, or when
 * the process gets too little processor time. This class does nothing if the process is not
 * permitted to restore its priority; see {@link SchedulingPolicy}.
 */
final class StartupPriority {
  private static final Logger LOG = LoggerFactory.getLogger(StartupPriority.class);

  /** The low priority ends if the process uses less than this share of one core in an interval. */
  private static final double CORE_SHARE_MIN = 0.15;

  private static final long POLL_MILLIS = 5;

  private final Duration longest;
  private final Duration interval;
  private final LongSupplier processorNanos;
  private volatile BooleanSupplier isListed = () -> false;

  StartupPriority() {
    this(Duration.ofMinutes(1), Duration.ofSeconds(2), StartupPriority::processorNanos);
  }

  /**
   * Sets the limits.
   *
   * @param longest how long the low priority lasts at most
   * @param interval the time between two measurements of the processor time
   * @param processorNanos the processor time that all threads have used so far
   */
  StartupPriority(Duration longest, Duration interval, LongSupplier processorNanos) {
    this.longest = longest;
    this.interval = interval;
    this.processorNanos = processorNanos;
  }

  private static long processorNanos() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
  }

  /**
   * Lowers the priority of all threads of this process, and of those that they start. Only the
   * thread that restores the priority keeps its own, so that other processes cannot delay it.
   */
  void begin() {
    SchedulingPolicy policy = SchedulingPolicy.find();
    if (policy != null && policy.of(0) == SchedulingPolicy.USUAL && canRestore(policy)) {
      Thread.ofPlatform().daemon().name("startup-priority").start(() -> lowerUntilEnd(policy));
    }
  }

  /**
   * Ends the low priority as soon as the node's own log lists it as a member. Once the node has
   * acknowledged that entry, the leader may promote it, and commits then wait for it. Callable from
   * any thread, even if {@link #begin} never ran.
   *
   * @param isListed is polled by the thread that has kept its priority, since others may starve
   */
  void endWhen(BooleanSupplier isListed) {
    this.isListed = isListed;
  }

  private void lowerUntilEnd(SchedulingPolicy policy) {
    long begin = System.nanoTime();
    String reason;
    try {
      setOthers(policy, SchedulingPolicy.USUAL, SchedulingPolicy.IDLE);
      reason = awaitEnd(begin);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return;
    } finally {
      setOthers(policy, SchedulingPolicy.IDLE, SchedulingPolicy.USUAL);
    }
    LOG.info(
        "started with low priority for {} ms, until {}",
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin),
        reason);
  }

  /**
   * Waits until the node is listed or a limit is reached, and returns the reason. It measures
   * processor time, because on a busy host a sleeping thread wakes up in time while working threads
   * starve.
   */
  private String awaitEnd(long begin) throws InterruptedException {
    long last = System.nanoTime();
    long usedBefore = processorNanos.getAsLong();
    while (!isListed.getAsBoolean()) {
      Thread.sleep(POLL_MILLIS);
      long now = System.nanoTime();
      if (now - last < interval.toNanos()) {
        continue;
      }
      long used = processorNanos.getAsLong();
      if (used - usedBefore < CORE_SHARE_MIN * (now - last)) {
        return "the node used almost no processor time";
      }
      if (now - begin >= longest.toNanos()) {
        return "the time limit";
      }
      last = now;
      usedBefore = used;
    }
    return "the node had caught up";
  }

  /** Whether this process may restore the priority. A temporary thread tries this on itself. */
  private static boolean canRestore(SchedulingPolicy policy) {
    CompletableFuture<Boolean> back = new CompletableFuture<>();
    Thread.ofPlatform()
        .start(() ->
            back.complete(
                policy.set(0, SchedulingPolicy.IDLE) && policy.set(0, SchedulingPolicy.USUAL)));
    return back.join();
  }

  /**
   * Changes the policy of all other threads that have the policy {@code from}. Repeats this until
   * none is left, because a new thread inherits the policy of the thread that starts it.
   */
  private static void setOthers(SchedulingPolicy policy, int from, int to) {
    String own = ownThread();
    boolean found;
    do {
      found = false;
      String[] threads = new File("/proc/self/task").list();
      for (String thread : threads == null ? new String[0] : threads) {
        int number = Integer.parseInt(thread);
        found |= !thread.equals(own) && policy.of(number) == from && policy.set(number, to);
      }
    } while (found);
  }

  /** The kernel's id of the calling thread; empty if it is unknown. */
  private static String ownThread() {
    try {
      return Files.readSymbolicLink(Path.of("/proc/thread-self")).getFileName().toString();
    } catch (IOException unknown) {
      return "";
    }
  }
}
