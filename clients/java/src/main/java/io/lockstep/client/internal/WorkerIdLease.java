package io.lockstep.client.internal;

import io.lockstep.client.GrantLostException;
import io.lockstep.client.Outcome;

/** The lease of a worker id. Its checks include the times that the holder may use. */
public final class WorkerIdLease extends HeldLease {
  final long minTimestampMillis;

  /** Starts to renew the lease in the response. */
  WorkerIdLease(LeaseClient leases, Response granted) {
    this(leases, granted.json().text("lease"), granted);
  }

  private WorkerIdLease(LeaseClient leases, String id, Response granted) {
    super(leases, id, leases.startRenewing(id, null, Expiry.of(granted)));
    this.minTimestampMillis = granted.json().number("min_timestamp_ms");
  }

  @Override
  public void check() {
    checkLimit(System.currentTimeMillis());
  }

  /** See {@link io.lockstep.client.WorkerId#check(long)}. */
  public void check(long timestampMillis) {
    checkLimit(timestampMillis);
    if (timestampMillis <= minTimestampMillis) {
      throw inDoubt(
          "An earlier holder of this worker id may have used the time "
              + timestampMillis
              + ". Wait until your clock is above "
              + minTimestampMillis
              + ".");
    }
  }

  private void checkLimit(long timestampMillis) {
    timer.check();
    long limit = timer.expiry().maxTimestampMillis();
    if (timestampMillis > limit) {
      throw inDoubt(
          "The time "
              + timestampMillis
              + " is "
              + (timestampMillis - limit)
              + " ms above the limit of this worker id."
              + " Use the clock's time, and correct a clock that is ahead of the cluster's.");
    }
  }

  private static GrantLostException inDoubt(String message) {
    return new GrantLostException("grant-in-doubt", Outcome.NOT_APPLIED, 0, message, null);
  }
}
