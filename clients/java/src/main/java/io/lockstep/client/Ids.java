package io.lockstep.client;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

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

  /** Returns a generator that takes blocks of 1,000 ids. It sends no request yet. */
  default IdGenerator generator(String sequence) {
    return generator(sequence, 1_000);
  }

  /**
   * Returns a generator that takes blocks of 1 to 1,000,000 ids. Larger blocks need fewer requests,
   * and leave a larger gap when the program ends.
   */
  IdGenerator generator(String sequence, int blockSize);

  /**
   * Returns a generator with {@link SnowflakeLayout#twitter Twitter's layout} and a TTL of 15 s.
   */
  default SnowflakeGenerator snowflake(String pool, Instant epoch) {
    return snowflake(pool, SnowflakeLayout.twitter(epoch), Duration.ofSeconds(15));
  }

  /**
   * Returns a generator that makes ids with a leased worker number. It sends no request until its
   * first id. Ids are unique among the generators of a pool, which refuses a second layout.
   *
   * @param ttl of the lease, at most 30 s
   */
  SnowflakeGenerator snowflake(String pool, SnowflakeLayout layout, Duration ttl);

  /**
   * Raises a sequence, so that no later id is below {@code next}. A sequence that is already past
   * it keeps its position, so the call is safe to repeat. It needs the permission {@code admin}. It
   * neither undoes the leap of a restore nor ends the wait: see {@link #force(String, long)}.
   *
   * @throws LockstepException with the code {@code sequence-bound} if {@code next} is above the
   *     maximum
   */
  SequenceInfo set(String sequence, long next);

  /** Does {@link #set(String, long)} and {@link #setMax} in one step. */
  SequenceInfo set(String sequence, long next, long max);

  /**
   * Moves a sequence to {@code next}, also downwards. That undoes the leap of a restore, or ends
   * the wait. After a restore, the sequence goes no lower than its position in the backup.
   *
   * <p>The sequence then repeats each id from {@code next} on that it has returned before. So stop
   * its users first, give an id above all that are in use, and keep the call out of start-up code.
   */
  SequenceInfo force(String sequence, long next);

  /** Does {@link #force(String, long)} and {@link #setMax} in one step. */
  SequenceInfo force(String sequence, long next, long max);

  /**
   * Sets the greatest id. After that id, {@link #next} throws with the code {@code ids-exhausted}.
   * {@link Long#MAX_VALUE} removes the maximum.
   *
   * @throws LockstepException with the code {@code sequence-bound} if a greater id is reserved
   */
  SequenceInfo setMax(String sequence, long max);

  /** Reads a sequence without taking an id. Empty if it was never used or set. */
  Optional<SequenceInfo> sequence(String name);

  /** Lists the sequences whose names begin with {@code prefix}. Reads further pages on demand. */
  Stream<SequenceInfo> sequences(String prefix);

  /**
   * Leases a free number below 2<sup>bits</sup>. The client renews its lease until you close it.
   *
   * @param bits 1 to 16, the same for all users of the pool
   * @throws LockstepException with the code {@code pool-exhausted} if no number is free
   */
  WorkerId leaseWorkerId(String pool, int bits, Duration ttl);
}
