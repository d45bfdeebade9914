package io.lockstep.client;

import java.time.Duration;

/**
 * A lease that the client renews until you close it. The keys on it end with it. Its states and
 * listeners work as those of a {@link Grant}.
 */
public interface Lease extends AutoCloseable {
  /** Returns the id. */
  String id();

  /** Returns the time for which each renewal extends the lease. */
  Duration ttl();

  /** Reads the clock and returns the present state. */
  Grant.State state();

  /** Returns whether the state is {@link Grant.State#HELD}. It is false in doubt. */
  boolean isHeld();

  /**
   * Returns only if the lease is held.
   *
   * @throws LockstepException with the code {@code grant-in-doubt} or {@code grant-lost}
   */
  void check();

  /** Returns the time until the lease is lost without a renewal, or zero if it has ended. */
  Duration remaining();

  /** Runs the listener each time the lease stops being held, as {@link Grant#onDoubt} does. */
  void onDoubt(Runnable listener);

  /** Runs the listener when the lease is lost, or at once if it is lost already. */
  void onLost(Runnable listener);

  /** Runs the listener after each renewal. */
  void onRenewed(Runnable listener);

  /** Ends the lease and deletes its keys. It is no error if the lease has ended before. */
  @Override
  void close();
}
