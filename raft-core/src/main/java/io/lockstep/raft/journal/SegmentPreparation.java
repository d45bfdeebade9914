package io.lockstep.raft.journal;

import io.lockstep.raft.spi.NoSpaceException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Creates the next segment on a background thread, or on the log thread if the log needs the
 * segment before the background thread has begun.
 */
final class SegmentPreparation implements Runnable {
  private final SegmentStore store;
  private final long number;
  private final int blockBytes;
  private final AtomicBoolean begun = new AtomicBoolean();
  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile @Nullable Result result;
  private volatile boolean awaited;

  sealed interface Result {
    record Ready(AppendableSegment segment) implements Result {}

    record NoSpace() implements Result {}

    record Failed(IOException cause) implements Result {}
  }

  SegmentPreparation(SegmentStore store, long number, int blockBytes) {
    this.store = store;
    this.number = number;
    this.blockBytes = blockBytes;
  }

  /** Creates the segment unless another thread has already started to create it. */
  @Override
  public void run() {
    if (begun.compareAndSet(false, true)) {
      // This result is used if make() throws an Error, so that await() still returns.
      Result made = new Result.Failed(new IOException("segment " + number + " was not created"));
      try {
        made = make();
      } finally {
        result = made;
        ended.countDown();
      }
    }
  }

  /** Ends as if the disk were full, unless the creation has begun. */
  void refuse() {
    if (begun.compareAndSet(false, true)) {
      result = new Result.NoSpace();
      ended.countDown();
    }
  }

  /** Null while the segment is not finished. */
  @Nullable Result result() {
    return result;
  }

  /** Creates the segment on this thread, or waits if another thread is already creating it. */
  Result finish() throws IOException {
    awaited = true;
    run();
    return await();
  }

  /**
   * Cancels the creation and returns null. If the creation has already begun, waits for it and
   * returns its result instead.
   */
  @Nullable Result cancel() throws IOException {
    awaited = true;
    return begun.compareAndSet(false, true) ? null : await();
  }

  private Result await() throws IOException {
    try {
      ended.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw (IOException)
          new InterruptedIOException("interrupted while a segment was created").initCause(e);
    }
    return Objects.requireNonNull(result, "a finished preparation has a result");
  }

  private Result make() {
    try {
      return new Result.Ready(store.create(number, blockBytes, () -> awaited));
    } catch (NoSpaceException e) {
      return new Result.NoSpace();
    } catch (IOException e) {
      return new Result.Failed(e);
    } catch (RuntimeException | InternalError e) {
      return new Result.Failed(new IOException("segment " + number + " could not be created", e));
    }
  }
}
