package io.lockstep.client;

import java.time.Duration;

/** Unique ids from sequences, and worker ids for generators that work without the cluster. */
public interface Ids {
  /**
   * Consecutive ids.
   *
   * @param first the first id
   * @param last the last id, inclusive
   */
  record Range(long first, long last) {}

  /**
   * Returns an id that is greater than every id that the sequence has returned before. Ids start at
   * 1 and have gaps. A sequence needs no creation.
   */
  default long next(String sequence) {
    return next(sequence, 1).first();
  }

  /** Returns 1 to 1,000,000 consecutive ids, as {@link #next(String)} returns one. */
  Range next(String sequence, int count);

  /**
   * Leases the smallest free number below 2<sup>bits</sup>. The client renews its lease until you
   * close it.
   *
   * @param bits 1 to 16, the same for all users of the pool
   * @throws LockstepException with the code {@code pool-exhausted} if no number is free
   */
  WorkerId leaseWorkerId(String pool, int bits, Duration ttl);
}
