package io.lockstep.kv.command;

/**
 * The lease that holds a lock once the lock is granted.
 *
 * <p>The state digest includes the {@code toString} output of these records. Never change that
 * output, because all members must compute the same digest.
 */
public sealed interface LeaseSource {
  /**
   * An existing lease. If it already holds the lock or waits for it, it keeps its grant or its
   * position in the queue.
   */
  record ExistingLease(LeaseId lease) implements LeaseSource {
    @Override
    public String toString() {
      return "ExistingLease[lease=" + lease + "]";
    }
  }

  /**
   * A new lease that starts with the grant and ends with the release. It has the same index and
   * nonce as the ticket of the acquire request.
   */
  record OwnLease(long ttlMillis) implements LeaseSource {
    @Override
    public String toString() {
      return "OwnLease[ttlMillis=" + ttlMillis + "]";
    }
  }
}
