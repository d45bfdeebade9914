package io.lockstep.kv.command;

/**
 * The lease that holds a lock once the lock is granted.
 *
 * <p>The state digest hashes the text of these records: all members must compute the same, so never
 * change {@code toString}.
 */
public sealed interface LeaseSource {
  /** An existing lease. If it holds the lock or waits for it, it keeps that position. */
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
