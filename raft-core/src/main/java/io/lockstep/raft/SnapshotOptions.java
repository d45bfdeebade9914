package io.lockstep.raft;

/**
 * Controls when a node takes snapshots and how far it compacts its log.
 *
 * @param entriesMax take a snapshot after this many entries
 * @param entryBytesMax take a snapshot after this many bytes of entries. Also limits the bytes of
 *     the {@code tailEntries}
 * @param segmentsMax take a snapshot when the log has this many segments
 * @param tailEntries the number of entries that stay in the log although the snapshot includes
 *     them, so that a follower that is slightly behind needs no snapshot
 * @param catchUpBytesMax the most bytes of entries that a leader keeps for an active follower that
 *     still needs them
 * @param retryMillis how long a leader waits after it failed to send a snapshot
 */
public record SnapshotOptions(
    long entriesMax,
    long entryBytesMax,
    int segmentsMax,
    long tailEntries,
    long catchUpBytesMax,
    long retryMillis) {

  public static final SnapshotOptions DEFAULT =
      new SnapshotOptions(
          /* entriesMax= */ 50_000,
          /* entryBytesMax= */ 64 << 20,
          /* segmentsMax= */ 16,
          /* tailEntries= */ 5_000,
          /* catchUpBytesMax= */ 1 << 30,
          /* retryMillis= */ 1_000);

  /**
   * Returns options that take a snapshot after {@code entries} entries. Also caps {@code
   * tailEntries} at that number.
   */
  public SnapshotOptions withEntriesMax(long entries) {
    long tail = Math.min(tailEntries, entries);
    return new SnapshotOptions(
        entries, entryBytesMax, segmentsMax, tail, catchUpBytesMax, retryMillis);
  }

  public SnapshotOptions {
    Invariant.check(entriesMax > 0 && entryBytesMax > 0, "snapshot thresholds must be positive");
    Invariant.check(segmentsMax > 1, "segmentsMax must be at least 2");
    Invariant.check(tailEntries >= 0 && catchUpBytesMax >= 0, "limits are not negative");
    Invariant.check(retryMillis > 0, "the retry delay for snapshots must be positive");
  }
}
