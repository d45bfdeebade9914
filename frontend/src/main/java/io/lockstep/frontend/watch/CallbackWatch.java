package io.lockstep.frontend.watch;

import io.lockstep.kv.KvView;
import io.lockstep.kv.watch.Selection;
import io.lockstep.kv.watch.WatchCursor;
import io.lockstep.kv.watch.WatchStep;

/**
 * A watch that passes its changes to a callback, which writes them in the format of another API.
 * Use it only on the event loop of its hub.
 */
public final class CallbackWatch implements Watcher {
  private static final int STEP_BYTES = 64 << 10;
  private static final long INCOMPLETE = -1;

  private enum Phase {
    /** The callback has received every change up to the hub's position. */
    IDLE,
    /** There may be more changes for the callback. */
    READY,
    /** The watch is over. */
    ENDED
  }

  private final WatchHub hub;
  private final WatchQueue queue;
  private final WatchCursor cursor;
  private final WatchCallback callback;
  private Phase phase = Phase.READY;

  CallbackWatch(WatchHub hub, WatchQueue queue, WatchCursor cursor, WatchCallback callback) {
    this.hub = hub;
    this.cursor = cursor;
    this.queue = queue;
    this.callback = callback;
  }

  void start() {
    hub.ready(this);
  }

  @Override
  public WatchQueue queue() {
    return queue;
  }

  @Override
  public Selection selection() {
    return cursor.selection();
  }

  /**
   * Returns the revision up to which the callback has received every selected change. Returns -1 if
   * the watch has not caught up, or if the hub has not reached the watch's start revision yet.
   */
  public long completeRevision() {
    boolean complete = phase == Phase.IDLE && cursor.position() <= hub.position();
    return complete ? hub.position() : INCOMPLETE;
  }

  /**
   * The cursor of this watch. After a step with {@code more} changes, the callback may advance it
   * for as long as the callback is full.
   */
  public WatchCursor cursor() {
    return cursor;
  }

  /** Ends the watch. The callback is not called again. */
  public void cancel() {
    if (phase != Phase.ENDED) {
      phase = Phase.ENDED;
      hub.remove(this);
    }
  }

  @Override
  public void wake(long hubPosition) {
    if (phase == Phase.IDLE) {
      cursor.skipTo(hubPosition);
      phase = Phase.READY;
      hub.ready(this);
    }
  }

  @Override
  public int serve(KvView view) {
    if (phase != Phase.READY) {
      return 0;
    }
    if (callback.full()) {
      queue.pause(this);
      return 0;
    }
    return switch (cursor.next(view.events(), STEP_BYTES)) {
      case WatchStep.Gap(long oldest) -> {
        cancel();
        callback.gap(oldest);
        yield 0;
      }
      case WatchStep.Changes changes -> {
        if (changes.more()) {
          hub.ready(this);
        } else {
          phase = Phase.IDLE;
          hub.idle(this, cursor.position());
        }
        int bytes = changes.frames().isEmpty() ? 0 : callback.changes(changes);
        if (phase == Phase.IDLE) {
          callback.caughtUp();
        }
        yield cursor.costBytes() + bytes;
      }
    };
  }

  @Override
  public void diverged() {
    if (phase != Phase.ENDED) {
      cancel();
      callback.diverged();
    }
  }

  @Override
  public void stopping(long hubPosition) {
    if (phase != Phase.ENDED) {
      cancel();
      callback.stopping();
    }
  }

  @Override
  public void abort() {
    if (phase != Phase.ENDED) {
      cancel();
      callback.abort();
    }
  }
}
