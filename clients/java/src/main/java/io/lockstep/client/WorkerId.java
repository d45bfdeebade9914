package io.lockstep.client;

/**
 * A number of a pool that no other client has while the lease is held. Call {@link Lease#check}
 * before you generate an id with it.
 *
 * @param id the number
 * @param minTimestampMillis earlier holders may have used times up to this one, in milliseconds
 *     since 1970. Use only later times, and wait if your clock is behind
 * @param lease the lease that holds the number
 */
public record WorkerId(int id, long minTimestampMillis, Lease lease) implements AutoCloseable {
  /** Ends the lease, which returns the number to the pool. */
  @Override
  public void close() {
    lease.close();
  }
}
