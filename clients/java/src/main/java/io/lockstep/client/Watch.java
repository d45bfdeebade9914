package io.lockstep.client;

import java.time.Duration;
import java.util.Optional;

/**
 * The changes of a key or prefix, in order and without gaps or duplicates. The watch resumes on
 * another node if its node fails, and keeps trying while the cluster is unreachable. If it cannot
 * resume, it reports a {@link WatchEvent.Reset} and then the complete state.
 *
 * <p>A slow reader only falls behind. Each watch has one connection and one thread.
 */
public interface Watch extends AutoCloseable {
  /**
   * Waits for the next event.
   *
   * @throws LockstepException if the watch has ended: the code is {@code closed}, or {@code
   *     forbidden} or {@code unauthenticated} if the client has lost its access
   */
  WatchEvent take() throws InterruptedException;

  /** Waits for the next event as {@link #take} does. The result is empty after the wait. */
  Optional<WatchEvent> poll(Duration wait) throws InterruptedException;

  /** Ends the watch, and wakes the threads that wait for an event. */
  @Override
  void close();

  /** The immutable description of a watch. */
  interface Builder {
    /** Watches all keys that start with the key. */
    Builder prefix();

    /** Adds {@link Change#previous} to each change. */
    Builder previous();

    /** Starts with a {@link WatchEvent.State}. This replaces {@link #from}. */
    Builder initial();

    /**
     * Starts with the changes of this revision, at least 1. This replaces {@link #initial}. A
     * revision beyond the cluster's next one causes a {@link WatchEvent.Reset}.
     */
    Builder from(long revision);

    /**
     * Opens the watch. By default it reports the changes after the present revision, which include
     * all writes that begin after this method returns.
     */
    Watch open();

    /**
     * Returns the watch at once. It connects in the background, and keeps trying while the cluster
     * is unreachable. {@link Watch#take} reports a refusal.
     *
     * @throws IllegalStateException without {@link #initial} or {@link #from}, because the watch
     *     would miss the changes before its first connection
     */
    Watch openInBackground();
  }
}
