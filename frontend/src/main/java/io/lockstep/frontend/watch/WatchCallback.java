package io.lockstep.frontend.watch;

import io.lockstep.kv.watch.WatchStep;

/**
 * Receives the changes of a {@link CallbackWatch}. All methods are called on the event loop of the
 * watch's hub.
 */
public interface WatchCallback {
  /**
   * Whether the callback cannot receive changes now. All watches of its queue then pause until
   * {@link WatchQueue#resume}.
   */
  boolean full();

  /**
   * Receives the next selected changes, at least one. A large revision takes several calls. Returns
   * the work, as a number of bytes written.
   */
  int changes(WatchStep.Changes changes);

  /** Called when the callback has received every selected change up to the current revision. */
  default void caughtUp() {}

  /** The changes before {@code oldestRevision} are compacted. The watch is over. */
  void gap(long oldestRevision);

  /** This node is stopping. The watch is over. */
  void stopping();

  /** This node's state differs from that of the other replicas. The watch is over. */
  void diverged();

  /**
   * Aborts the response after an error in the watch. The callback must not send a closing message.
   * The watch is over.
   */
  void abort();
}
