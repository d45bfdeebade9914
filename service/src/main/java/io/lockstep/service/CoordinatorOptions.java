package io.lockstep.service;

import io.lockstep.kv.lock.WaiterStatus;
import io.lockstep.raft.Invariant;

/**
 * Limits and periods of a {@link Coordinator}.
 *
 * @param outstandingMax the maximum number of submitted requests without a result
 * @param outstandingBytesMax the maximum total encoded size of these requests
 * @param readsMax the maximum number of pending linearizable reads. The same limit applies
 *     separately to waits for a revision
 * @param waitsMax the maximum number of clients that wait for locks. The same limit applies
 *     separately to tickets and to latches
 * @param sweepMillis how often deadlines and retries of unfinished requests are checked
 * @param readOverlapMillis after this time the next read round begins, even if the current one is
 *     not complete
 * @param renewalWindowMillis how long a renewal may wait to share a log entry with other renewals
 * @param renewalsMax the maximum number of renewals in one entry
 * @param stallMillisMax a leader refuses writes if it has uncommitted entries and commits none for
 *     this long; see {@link CommitProgress}
 * @param aliveMillis how often a node with waiters reports that it is alive
 * @param housekeepingMillis how often the periodic work runs
 */
public record CoordinatorOptions(
    int outstandingMax,
    long outstandingBytesMax,
    int readsMax,
    int waitsMax,
    long sweepMillis,
    long readOverlapMillis,
    long renewalWindowMillis,
    int renewalsMax,
    long stallMillisMax,
    long aliveMillis,
    long housekeepingMillis) {

  /** The values that nodes use. The documentation lists them. */
  public static final CoordinatorOptions DEFAULT =
      new CoordinatorOptions(
          /* outstandingMax= */ 4_096,
          /* outstandingBytesMax= */ 64 << 20,
          /* readsMax= */ 32_768,
          /* waitsMax= */ 10_000,
          /* sweepMillis= */ 20,
          /* readOverlapMillis= */ 100,
          /* renewalWindowMillis= */ 50,
          /* renewalsMax= */ 10_000,
          /* stallMillisMax= */ 500,
          /* aliveMillis= */ 500,
          /* housekeepingMillis= */ 250);

  public CoordinatorOptions {
    Invariant.check(
        outstandingMax >= 16 && outstandingBytesMax > 0,
        "each priority has room for an outstanding request");
    Invariant.check(readsMax > 0 && waitsMax > 0 && renewalsMax > 0, "limits are positive");
    Invariant.check(sweepMillis > 0 && readOverlapMillis > 0, "times are positive");
    Invariant.check(renewalWindowMillis > 0 && stallMillisMax > 0, "times are positive");
    Invariant.check(aliveMillis > 0 && housekeepingMillis > 0, "times are positive");
    Invariant.check(
        aliveMillis <= WaiterStatus.CONFIRM_MILLIS / 2,
        "a node reports that it is alive at least twice while a waiter is confirmed");
  }

  /** The same options with at most {@code bytes} of submitted requests. */
  public CoordinatorOptions withOutstandingAtMost(long bytes) {
    return new CoordinatorOptions(
        outstandingMax,
        Math.min(outstandingBytesMax, bytes),
        readsMax,
        waitsMax,
        sweepMillis,
        readOverlapMillis,
        renewalWindowMillis,
        renewalsMax,
        stallMillisMax,
        aliveMillis,
        housekeepingMillis);
  }
}
