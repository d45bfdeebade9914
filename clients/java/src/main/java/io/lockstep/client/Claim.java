package io.lockstep.client;

/**
 * The grant for the work of one period. If you close it without {@link #complete()}, any client can
 * claim the period again.
 */
public interface Claim extends Grant {
  /** Returns the name of the period. With a {@link Schedule}, it is the due time in UTC. */
  String period();

  /**
   * Marks the work as done and ends the claim. You can call it again after a failure.
   *
   * @throws LockstepException with the code {@code grant-lost} if the claim has ended before
   */
  void complete();
}
