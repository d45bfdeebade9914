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

  /** A load that takes longer may hang for ever, so the next one starts beside it. */
  private static final long LOAD_TIME_MAX = Duration.ofSeconds(30).toNanos();

  @FunctionalInterface
  interface Source<T> {
    T load(@Nullable T previous) throws IOException;
  }

  private final Clock clock;
  private final Workers threads;
  private final Source<T> source;
  private final Consumer<Throwable> onFirstFailure;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile @Nullable T value;
  private volatile @Nullable Throwable failure;
  private volatile long loadedAt;
  private CountDownLatch load = new CountDownLatch(0);
  private long startedAt;
  private long patience = LOAD_TIME_MAX;

  /** The listener gets the first failure of a series, if there is an earlier value to keep. */
  CachedValue(
      @Nullable T initial, Source<T> source, Consumer<Throwable> onFirstFailure, Workers threads) {
    this(initial, source, onFirstFailure, threads, System::nanoTime);
  }

  CachedValue(
      @Nullable T initial,
      Source<T> source,
      Consumer<Throwable> onFirstFailure,
      Workers threads,
      Clock clock) {
    this.threads = threads;
    this.clock = clock;
    this.loadedAt = clock.nanos();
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
  @SuppressWarnings("ReferenceEquality") // A latch stands for one load.
  boolean refreshIfOlder(Duration age) {
    if (clock.nanos() - loadedAt < age.toNanos()) {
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
      boolean hangs = load.getCount() > 0 && clock.nanos() - startedAt >= patience;
      if (load.getCount() == 0 || hangs) {
        // The doubling keeps the number of blocked threads small.
        patience = hangs ? 2 * patience : LOAD_TIME_MAX;
        startedAt = clock.nanos();
        CountDownLatch done = new CountDownLatch(1);
        load = done;
        if (!threads.tryExecuteNow(() -> load(done))) {
          store(done, null, new IOException("The client cannot start a thread."));
          loadedAt = clock.nanos();
          done.countDown();
        }
      }
      return load;
    } finally {
      lock.unlock();
    }
  }

  private void load(CountDownLatch done) {
    try {
      store(done, source.load(value), null);
    } catch (IOException | RuntimeException e) {
      store(done, null, e);
    } finally {
      loadedAt = clock.nanos();
      done.countDown();
    }
  }

  /** Ignores the result of a load that a newer one has replaced, unless there is no value yet. */
  @SuppressWarnings("ReferenceEquality") // A latch stands for one load.
  private void store(CountDownLatch done, @Nullable T loaded, @Nullable Throwable error) {
    lock.lock();
    try {
      if (done != load && value != null) {
        return;
      } else if (error == null) {
        value = loaded;
      } else if (failure == null && value != null) {
        onFirstFailure.accept(error);
      }
      failure = error;
    } finally {
      lock.unlock();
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
