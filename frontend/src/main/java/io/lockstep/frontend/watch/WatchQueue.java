package io.lockstep.frontend.watch;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * The watches of one response that may have changes to send. The hub serves the queues in rotation,
 * so a response with many watches does not delay the others. Use it only on the hub's event loop.
 */
public final class WatchQueue {
  private final WatchHub hub;
  private final SequencedSet<Watcher> ready = new LinkedHashSet<>(2);
  private boolean paused;

  public WatchQueue(WatchHub hub) {
    this.hub = hub;
  }

  /** Whether all watches of the response are idle. */
  public boolean isEmpty() {
    return ready.isEmpty();
  }

  /** Continues to serve the watches, after a {@link WatchCallback} was full. */
  public void resume() {
    paused = false;
    schedule();
  }

  /** Serves no watch until {@link #resume}, and then {@code next} first. */
  void pause(Watcher next) {
    paused = true;
    ready.addFirst(next);
  }

  void add(Watcher watcher) {
    ready.add(watcher);
    schedule();
  }

  void remove(Watcher watcher) {
    ready.remove(watcher);
  }

  /** Removes the next watch to serve; null if there is none. */
  @Nullable Watcher poll() {
    Watcher next = paused || ready.isEmpty() ? null : ready.removeFirst();
    schedule();
    return next;
  }

  private void schedule() {
    if (!paused && !ready.isEmpty()) {
      hub.schedule(this);
    }
  }
}
