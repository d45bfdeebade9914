package io.lockstep.client.internal;

import io.lockstep.client.LockstepException;
import io.lockstep.client.Watch;
import io.lockstep.client.WatchEvent;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** A watch whose events wait in a short queue. While the queue is full, the node holds back. */
final class QueuedWatch implements Watch, KeyEventReceiver {
  private static final int EVENTS_MAX = 16;

  /** Events, followed by the exception that ended the watch. */
  private final BlockingQueue<Object> queue = new LinkedBlockingQueue<>();

  private final Semaphore room = new Semaphore(EVENTS_MAX);
  private final WatchThread thread;
  private volatile boolean closed;

  QueuedWatch(ResumingWatch frames, Set<WatchThread> running) {
    thread = new WatchThread(frames, this, running);
    thread.start();
  }

  @Override
  public WatchEvent take() throws InterruptedException {
    return unwrap(queue.take());
  }

  @Override
  public Optional<WatchEvent> poll(Duration wait) throws InterruptedException {
    Object item = queue.poll(TimeUnit.NANOSECONDS.convert(wait), TimeUnit.NANOSECONDS);
    return item == null ? Optional.empty() : Optional.of(unwrap(item));
  }

  @Override
  public void close() {
    closed = true;
    thread.stop();
    ended(ResumingWatch.closedError());
  }

  @Override
  public void event(WatchEvent event) throws InterruptedException {
    room.acquire();
    queue.add(event);
  }

  @Override
  public void ended(LockstepException reason) {
    queue.add(reason);
  }

  private WatchEvent unwrap(Object item) {
    if (item instanceof LockstepException reason) {
      queue.add(reason);
      throw reason;
    }
    if (closed) {
      throw ResumingWatch.closedError();
    }
    room.release();
    return (WatchEvent) item;
  }
}
