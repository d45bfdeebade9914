package io.lockstep.client.internal;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The last good value of a source that can block or fail, such as the DNS or a file. Another thread
 * loads the value, one load at a time, so a caller waits only as long as it chooses. Callers give
 * their remaining time in nanoseconds, as a function: it drops to zero when the client closes.
 */
final class CachedValue<T> {
  private static final long WAIT_SLICE = Duration.ofMillis(50).toNanos();

  @FunctionalInterface
  interface Source<T> {
    T load(@Nullable T previous) throws IOException;
  }

  private final Source<T> source;
  private final Consumer<Throwable> onFirstFailure;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile @Nullable T value;
  private volatile @Nullable Throwable failure;
  private volatile long loadedAt = System.nanoTime();
  private CountDownLatch load = new CountDownLatch(0);

  /** The listener gets the first failure of a series, if there is an earlier value to keep. */
  CachedValue(@Nullable T initial, Source<T> source, Consumer<Throwable> onFirstFailure) {
    this.value = initial;
    this.source = source;
    this.onFirstFailure = onFirstFailure;
  }

  /** Returns the last good value without loading it. */
  @Nullable T peek() {
    return value;
  }

  /** Returns the reason for which the last load failed, or null. */
  @Nullable Throwable failure() {
    return failure;
  }

  /** Returns the value, and waits for a load if there is none. Null means that this failed. */
  @Nullable T get(LongSupplier timeLeft) throws InterruptedException {
    if (value == null) {
      await(presentLoad(), timeLeft);
    }
    return value;
  }

  /** Starts a load if none runs and the last one ended this long ago. Returns whether it did. */
  boolean refreshIfOlder(Duration age) {
    if (System.nanoTime() - loadedAt < age.toNanos()) {
      return false;
    }
    lock.lock();
    try {
      return lastLoad() != presentLoad();
    } finally {
      lock.unlock();
    }
  }

  /** Waits for the load that runs, if there is one. */
  void awaitLoad(LongSupplier timeLeft) throws InterruptedException {
    await(lastLoad(), timeLeft);
  }

  /** Loads the value again, unless it has changed already. Returns whether it differs now. */
  boolean replace(T refused, LongSupplier timeLeft) throws InterruptedException {
    // A load that began before the refusal may have read the old value.
    if (refused.equals(value)) {
      awaitLoad(timeLeft);
    }
    if (refused.equals(value)) {
      await(presentLoad(), timeLeft);
    }
    return !refused.equals(value);
  }

  private CountDownLatch lastLoad() {
    lock.lock();
    try {
      return load;
    } finally {
      lock.unlock();
    }
  }

  /** Returns the load that runs, and starts one if necessary. */
  private CountDownLatch presentLoad() {
    lock.lock();
    try {
      if (load.getCount() == 0) {
        CountDownLatch done = new CountDownLatch(1);
        Threads.unlimited().execute(() -> load(done));
        load = done;
      }
      return load;
    } finally {
      lock.unlock();
    }
  }

  private void load(CountDownLatch done) {
    try {
      value = source.load(value);
      failure = null;
    } catch (IOException | RuntimeException e) {
      if (failure == null && value != null) {
        onFirstFailure.accept(e);
      }
      failure = e;
    } finally {
      loadedAt = System.nanoTime();
      done.countDown();
    }
  }

  private static void await(CountDownLatch done, LongSupplier timeLeft)
      throws InterruptedException {
    for (long left = timeLeft.getAsLong(); left > 0; left = timeLeft.getAsLong()) {
      if (done.await(Math.min(left, WAIT_SLICE), TimeUnit.NANOSECONDS)) {
        return;
      }
    }
  }
}
