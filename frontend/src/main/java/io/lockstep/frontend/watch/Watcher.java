package io.lockstep.frontend.watch;

import io.lockstep.kv.KvView;
import io.lockstep.kv.watch.Selection;

/**
 * A watch or long poll that waits for changes in a {@link WatchHub}. Use it only on the event loop
 * of the hub.
 */
sealed interface Watcher permits WatchStream, LongPoll, CallbackWatch {
  /** The events that this watcher waits for. */
  Selection selection();

  /** The queue of the response that this watcher belongs to. */
  WatchQueue queue();

  /**
   * Tells the watcher that an event after revision {@code hubPosition} may match its selection. An
   * idle watcher can skip to {@code hubPosition}, because no event up to that revision has matched
   * since it became idle.
   */
  void wake(long hubPosition);

  /**
   * Sends some of the new changes, and returns the number of bytes sent. Afterwards the watcher has
   * queued itself again, is idle, is paused, or has ended.
   */
  int serve(KvView view);

  /** Ends the watcher because this node's state differs from that of the other replicas. */
  void diverged();

  /** Ends the watcher because this node is stopping, or loads a snapshot. */
  void stopping(long hubPosition);

  /** Aborts the watcher after an error. The client gets no closing message. */
  void abort();
}
