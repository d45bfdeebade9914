package io.lockstep.client.internal;

import io.lockstep.client.LockstepException;
import io.lockstep.client.Watch;
import io.lockstep.client.WatchEvent;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A watch whose events wait in a short queue. While the queue is full, the node holds back.
 *
 * <p>Events that have arrived together enter the queue as a batch, so they wake the reader once.
 * Only the first event of a batch can be larger than the buffer of the connection.
 */
final class QueuedWatch implements Watch, KeyEventReceiver {
  static final int BATCHES_MAX = 16;
  static final int BATCH_EVENTS_MAX = 32;

  private final Semaphore room = new Semaphore(BATCHES_MAX);
  private final WatchThread thread;
  private volatile boolean closed;

  /** The events that are not in the queue yet. Only the watch's thread uses them. */
  private Queue<WatchEvent> batch = new ArrayDeque<>();

  /** Guards the following fields. */
  private final ReentrantLock lock = new ReentrantLock();

  private final Condition changed = lock.newCondition();
  private final Queue<Queue<WatchEvent>> batches = new ArrayDeque<>();
  private @Nullable LockstepException end;

  QueuedWatch(ResumingWatch frames, Set<WatchThread> running) {
    thread = new WatchThread(frames, this, running);
    thread.start();
  }

  @Override
  public WatchEvent take() throws InterruptedException {
    return poll(GrantClient.FOREVER).orElseThrow();
  }

  @Override
  public Optional<WatchEvent> poll(Duration wait) throws InterruptedException {
    long left = TimeUnit.NANOSECONDS.convert(wait);
    lock.lockInterruptibly();
    try {
      while (batches.isEmpty()) {
        if (end != null) {
          throw end;
        } else if (left <= 0) {
          return Optional.empty();
        }
        left = changed.awaitNanos(left);
      }
      return Optional.of(removeEvent());
    } finally {
      lock.unlock();
    }
  }

  private WatchEvent removeEvent() {
    if (closed) {
      throw ResumingWatch.closedError();
    }
    Queue<WatchEvent> oldest = batches.element();
    if (oldest.size() == 1) {
      batches.remove();
      room.release();
    }
    return oldest.remove();
  }

  @Override
  public void close() {
    closed = true;
    thread.stop();
    ended(ResumingWatch.closedError());
  }

  @Override
  public void event(WatchEvent event) throws InterruptedException {
    if (batch.isEmpty()) {
      room.acquire();
    }
    batch.add(event);
    if (batch.size() == BATCH_EVENTS_MAX) {
      flush();
    }
  }

  @Override
  public void flush() {
    if (!batch.isEmpty()) {
      change(() -> batches.add(batch));
      batch = new ArrayDeque<>();
    }
  }

  @Override
  public void ended(LockstepException reason) {
    change(() -> end = end == null ? reason : end);
  }

  private void change(Runnable action) {
    lock.lock();
    try {
      action.run();
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
