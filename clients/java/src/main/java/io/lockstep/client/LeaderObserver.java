package io.lockstep.client;

import java.util.Optional;

/**
 * Follows the leader of an election with a watch, until you close it. It lags behind the cluster,
 * and keeps the last leader while the cluster is unreachable.
 */
public interface LeaderObserver extends AutoCloseable {
  /**
   * Returns the last known leader without a request, or nothing if the election is vacant.
   *
   * @throws LockstepException if the observer is closed or has lost its access
   */
  Optional<Election.Leader> leader();

  /** Returns whether a node has reported or confirmed the leader within the last 7 s. */
  boolean isConnected();

  /** Ends the watch. A call of the listener that has begun gets an interrupt. */
  @Override
  void close();
}
