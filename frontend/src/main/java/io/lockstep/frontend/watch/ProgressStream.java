package io.lockstep.frontend.watch;

/** A stream that regularly sends progress messages. Use it only on its hub's event loop. */
sealed interface ProgressStream permits WatchStream, WatchGroup {
  /**
   * Sends a progress message if at least {@code progressNanos} have passed since the last one and
   * the stream can take one now. Returns false if the stream has ended.
   *
   * @param hubPosition idle watches have sent all their changes up to this revision
   */
  boolean sendProgress(long nowNanos, long hubPosition, long progressNanos);

  /** Aborts the stream after an error. The client gets no closing message. */
  void abort();
}
