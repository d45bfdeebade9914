package io.lockstep.raft;

/**
 * The limits and timeouts of a node.
 *
 * @param heartbeatMillis the interval of a leader's heartbeats
 * @param electionTimeoutMillisMin the lower end of the randomized election timeout. A follower
 *     grants no vote for this long after it last heard from its leader
 * @param electionTimeoutMillisMax the upper end
 * @param appendBytesMax the maximum size of one message to a follower
 * @param inflightMessagesMax unacknowledged messages per follower. A slow disk acknowledges nothing
 *     for seconds, and an entry that waits for room misses a whole write of that disk
 * @param inflightBytesMax unacknowledged bytes per follower
 * @param tailBytesMax the maximum size of the entries kept in memory; older entries are read from
 *     the journal
 * @param applyBytesMax the maximum size of the entries that were passed to the state machine but
 *     are not applied yet
 * @param requestsInflightMax the maximum number of uncommitted proposals on a leader, and also of
 *     pending reads on any node
 * @param idleStampMillis the longest time between two entries while a lease or timer can expire
 */
public record RaftOptions(
    long heartbeatMillis,
    long electionTimeoutMillisMin,
    long electionTimeoutMillisMax,
    int appendBytesMax,
    int inflightMessagesMax,
    int inflightBytesMax,
    int tailBytesMax,
    int applyBytesMax,
    int requestsInflightMax,
    long idleStampMillis,
    SnapshotOptions snapshots) {

  /** Presets for members in one data center. */
  public static final RaftOptions LAN =
      preset(
          /* heartbeatMillis= */ 100,
          /* electionTimeoutMillisMin= */ 500,
          /* inflightBytesMax= */ 8 << 20);

  /** Presets for members in different regions, with a round trip of up to 300 ms. */
  public static final RaftOptions WAN =
      preset(
          /* heartbeatMillis= */ 500,
          /* electionTimeoutMillisMin= */ 3_000,
          /* inflightBytesMax= */ 32 << 20);

  /** An election timeout should last at least this many round trips. */
  private static final int ROUND_TRIPS = 10;

  private static RaftOptions preset(
      long heartbeatMillis, long electionTimeoutMillisMin, int inflightBytesMax) {
    return new RaftOptions(
        heartbeatMillis,
        electionTimeoutMillisMin,
        /* electionTimeoutMillisMax= */ 2 * electionTimeoutMillisMin,
        /* appendBytesMax= */ 1 << 20,
        /* inflightMessagesMax= */ 2_048,
        inflightBytesMax,
        /* tailBytesMax= */ 64 << 20,
        /* applyBytesMax= */ 8 << 20,
        /* requestsInflightMax= */ 4_096,
        /* idleStampMillis= */ 1_000,
        SnapshotOptions.DEFAULT);
  }

  /** The same options with at most {@code bytes} of entries in memory. */
  public RaftOptions withTailAtMost(long bytes) {
    return new RaftOptions(
        heartbeatMillis,
        electionTimeoutMillisMin,
        electionTimeoutMillisMax,
        appendBytesMax,
        inflightMessagesMax,
        inflightBytesMax,
        (int) Math.min(tailBytesMax, bytes),
        applyBytesMax,
        requestsInflightMax,
        idleStampMillis,
        snapshots);
  }

  public RaftOptions withSnapshots(SnapshotOptions other) {
    return new RaftOptions(
        heartbeatMillis,
        electionTimeoutMillisMin,
        electionTimeoutMillisMax,
        appendBytesMax,
        inflightMessagesMax,
        inflightBytesMax,
        tailBytesMax,
        applyBytesMax,
        requestsInflightMax,
        idleStampMillis,
        other);
  }

  public RaftOptions {
    Invariant.check(heartbeatMillis > 0, "the heartbeat interval must be positive");
    Invariant.check(
        electionTimeoutMillisMin > heartbeatMillis,
        "the minimum election timeout must exceed the heartbeat interval",
        electionTimeoutMillisMin,
        heartbeatMillis);
    Invariant.check(
        electionTimeoutMillisMax > electionTimeoutMillisMin,
        "the maximum election timeout must exceed the minimum",
        electionTimeoutMillisMax,
        electionTimeoutMillisMin);
    Invariant.check(
        appendBytesMax > 0 && inflightMessagesMax > 0 && inflightBytesMax > 0,
        "limits are positive");
    Invariant.check(
        tailBytesMax > 0 && applyBytesMax > 0 && requestsInflightMax > 0, "limits are positive");
  }

  /** The longest round trip between members that these timeouts are suitable for (thesis 3.9). */
  public long roundTripMillisMax() {
    return electionTimeoutMillisMin / ROUND_TRIPS;
  }
}
