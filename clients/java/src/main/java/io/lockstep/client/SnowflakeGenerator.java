package io.lockstep.client;

/**
 * Makes ids from a time, a leased worker number and a counter, without a request for each id.
 * Thread-safe: create one for a pool, and share it.
 *
 * <p>It uses only times that the cluster has reserved for it, and does not read the system's date.
 * So no clock, pause or lost lease makes it repeat an id.
 */
public interface SnowflakeGenerator extends AutoCloseable {
  /**
   * Returns a new id. It is greater than the earlier ones with the same worker number. The first
   * call leases a number, and so does a call after the loss of the lease. It waits if a millisecond
   * has no ids left.
   *
   * @throws LockstepException with the code {@code grant-in-doubt} while renewals fail, {@code
   *     pool-exhausted} if no number is usable within the client's timeout, {@code limit-differs}
   *     if the pool has another layout, or {@code ids-exhausted} if the layout cannot hold the
   *     time. It also throws if the cluster is unreachable. A later call can succeed
   */
  long next();

  /** Returns the worker number to the pool. */
  @Override
  void close();
}
