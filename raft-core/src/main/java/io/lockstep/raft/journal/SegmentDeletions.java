package io.lockstep.raft.journal;

import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Deletes segments on a background thread. Each deletion forces the directory, and all members
 * compact at about the same time. On the log thread, slow disks would stop all commits meanwhile.
 *
 * <p>The oldest segment goes first, and none follows a failure, so the remaining log has no gap.
 */
final class SegmentDeletions {
  private final SegmentStore store;
  private final Executor background;
  private final Queue<Long> numbers = new ConcurrentLinkedQueue<>();
  private final AtomicInteger pending = new AtomicInteger();

  /** A deletion takes the permit while it runs. */
  private final Semaphore permit = new Semaphore(1);

  private volatile @Nullable IOException failure;
  private volatile boolean stopped;

  SegmentDeletions(SegmentStore store, Executor background) {
    this.store = store;
    this.background = background;
  }

  /** Deletes a closed segment after those that were added before it. */
  void add(long number) {
    numbers.add(number);
    if (pending.getAndIncrement() == 0) {
      background.execute(this::deleteNext);
    }
  }

  /** Throws if a deletion has failed. */
  void check() throws IOException {
    IOException cause = failure;
    if (cause != null) {
      throw cause;
    }
  }

  /** Deletes the waiting segments on this thread, so that their space is free. */
  void finish() throws IOException {
    permit.acquireUninterruptibly();
    try {
      while (failure == null && !numbers.isEmpty()) {
        deleteOldest();
      }
    } finally {
      permit.release();
    }
    check();
  }

  /** Waits for the running deletion. The other segments stay until a later compaction. */
  void stop() {
    stopped = true;
    permit.acquireUninterruptibly();
    permit.release();
  }

  private void deleteNext() {
    permit.acquireUninterruptibly();
    try {
      if (!stopped && failure == null && !numbers.isEmpty()) {
        deleteOldest();
      }
    } finally {
      permit.release();
    }
    if (!stopped && failure == null && pending.decrementAndGet() > 0) {
      background.execute(this::deleteNext);
    }
  }

  private void deleteOldest() {
    try {
      store.delete(numbers.remove());
    } catch (IOException e) {
      failure = e;
    } catch (RuntimeException e) {
      failure = new IOException("a segment could not be deleted", e);
    }
  }
}
