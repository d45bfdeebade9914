package io.lockstep.client;

import io.lockstep.client.internal.WorkerIdLease;

/**
 * A number of a pool that no other client has while the lease is held. Call {@link #check(long)}
 * before you generate an id with it. A {@link SnowflakeGenerator} does all this for you.
 *
 * @param id the number
 * @param minTimestampMillis earlier holders may have used times up to this one, in milliseconds
 *     since 1970. Use only later times, and wait if your clock is behind
 * @param lease the lease that holds the number
 */
public record WorkerId(int id, long minTimestampMillis, Lease lease) implements AutoCloseable {
  /**
   * Returns only if the lease is held, and the system's clock has not passed the limit that the
   * cluster has recorded for the number. The lease's {@link Lease#check} does the same.
   *
   * @throws GrantLostException with the code {@code grant-in-doubt} or {@code grant-lost}
   */
  public void check() {
    lease.check();
  }

  /**
   * Returns only if the lease is held, and no other holder of the number may use this time: it is
   * above {@link #minTimestampMillis}, and not above the limit. It sends no request.
   *
   * @param timestampMillis the time for an id, in milliseconds since 1970
   * @throws GrantLostException with the code {@code grant-in-doubt} or {@code grant-lost}
   */
  public void check(long timestampMillis) {
    if (lease instanceof WorkerIdLease limited) {
      limited.check(timestampMillis);
    } else {
      lease.check(); // A program's test has made this record, with a lease that knows no limit.
    }
  }

  /** Ends the lease, which returns the number to the pool. */
  @Override
  public void close() {
    lease.close();
  }
}
