package io.lockstep.kv.command;

import io.lockstep.kv.map.Digestible;

/** The lease that holds a lock once the lock is granted. */
public sealed interface LeaseSource extends Digestible {
  /**
   * An existing lease. If it already holds the lock or waits for it, it keeps its grant or its
   * position in the queue.
   */
  record ExistingLease(LeaseId lease) implements LeaseSource {
    @Override
    public String digestText() {
      return "ExistingLease[lease=" + lease.digestText() + "]";
    }
  }

  /**
   * A new lease that starts with the grant and ends with the release. It has the same index and
   * nonce as the ticket of the acquire request.
   */
  record OwnLease(long ttlMillis) implements LeaseSource {
    @Override
    public String digestText() {
      return "OwnLease[ttlMillis=" + ttlMillis + "]";
    }
  }
}
