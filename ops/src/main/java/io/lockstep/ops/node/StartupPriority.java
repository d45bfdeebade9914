package io.lockstep.ops.node;

import java.io.File;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives this process the lowest priority while its node joins a cluster, because no client depends
 * on that node yet. The low priority ends when the node is ready, after a minute, or when the node
 * gets almost no processor time. This class does nothing if the process is not permitted to restore
 * its priority; see {@link SchedulingPolicy}.
 */
final class StartupPriority {
  private static final Logger LOG = LoggerFactory.getLogger(StartupPriority.class);
  private static final long CHECK_MILLIS = 100;

  private final CountDownLatch ready = new CountDownLatch(1);
  private final long nanosMax;
  private final long lateNanosMax;

  StartupPriority() {
    this(TimeUnit.MINUTES.toNanos(1), TimeUnit.MILLISECONDS.toNanos(1_500));
  }

  /**
   * Sets the limits.
   *
   * @param nanosMax how long the low priority lasts at most
   * @param lateNanosMax the total wake-up delay of the monitoring thread that ends the low priority
   *     early
   */
  StartupPriority(long nanosMax, long lateNanosMax) {
    this.nanosMax = nanosMax;
    this.lateNanosMax = lateNanosMax;
  }

  /** Lowers the priority of all threads of this process, and of those that they start. */
  void begin() {
    SchedulingPolicy policy = SchedulingPolicy.find();
    if (policy != null && policy.of(0) == SchedulingPolicy.USUAL && canRestore(policy)) {
      setAll(policy, SchedulingPolicy.USUAL, SchedulingPolicy.IDLE);
      Thread.ofPlatform().daemon().name("startup-priority").start(() -> restorePriority(policy));
    }
  }

  /** Signals that the node is ready. Callable from any thread, even if {@link #begin} never ran. */
  void end() {
    ready.countDown();
  }

  private void restorePriority(SchedulingPolicy policy) {
    long begin = System.nanoTime();
    awaitEnd(begin);
    policy.set(0, SchedulingPolicy.USUAL);
    setAll(policy, SchedulingPolicy.IDLE, SchedulingPolicy.USUAL);
    LOG.info(
        "started with low priority for {} ms",
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin));
  }

  /**
   * Waits until the node is ready or a limit is reached. A thread that gets no processor time wakes
   * up late: {@code late} adds up these delays, and decreases when the thread wakes up in time.
   */
  private void awaitEnd(long begin) {
    long onTime = TimeUnit.MILLISECONDS.toNanos(2 * CHECK_MILLIS);
    long late = 0;
    long last = begin;
    try {
      while (last - begin < nanosMax
          && late < lateNanosMax
          && !ready.await(CHECK_MILLIS, TimeUnit.MILLISECONDS)) {
        long now = System.nanoTime();
        late = Math.max(0, late + now - last - onTime);
        last = now;
      }
    } catch (InterruptedException nobodyInterruptsIt) {
      Thread.currentThread().interrupt();
    }
  }

  /** Whether this process may restore the priority. A temporary thread tries this on itself. */
  private static boolean canRestore(SchedulingPolicy policy) {
    CompletableFuture<Boolean> back = new CompletableFuture<>();
    Thread.ofPlatform()
        .start(
            () ->
                back.complete(
                    policy.set(0, SchedulingPolicy.IDLE) && policy.set(0, SchedulingPolicy.USUAL)));
    return back.join();
  }

  /**
   * Changes the policy of all threads that have the policy {@code from}. Repeats this until none is
   * left, because a new thread inherits the policy of the thread that starts it.
   */
  private static void setAll(SchedulingPolicy policy, int from, int to) {
    boolean found;
    do {
      found = false;
      String[] threads = new File("/proc/self/task").list();
      for (String thread : threads == null ? new String[0] : threads) {
        int number = Integer.parseInt(thread);
        found |= policy.of(number) == from && policy.set(number, to);
      }
    } while (found);
  }
}
