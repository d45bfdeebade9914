package io.lockstep.client;

/**
 * Serves the ids of a sequence from memory. It takes them in blocks, and fetches the next block in
 * the background. Create one with {@link Ids#generator}, and share it among threads. It needs no
 * closing.
 *
 * <p>The ids are unique, but they increase only within one generator. Those that it does not use
 * become a gap.
 *
 * <p>After a restore, an operator may let the sequence go on below the ids in memory. So the
 * generator drops them when its client sees another cluster, and serves them only within 30 s of
 * its last successful request.
 */
public interface IdGenerator {
  /**
   * Returns the next id. It waits for the cluster only if it can serve none from memory.
   *
   * @throws LockstepException if it gets no block, such as with the code {@code ids-exhausted} at
   *     the maximum of the sequence. A later call tries again
   */
  long next();
}
