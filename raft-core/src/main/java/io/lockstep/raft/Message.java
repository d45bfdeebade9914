package io.lockstep.raft;

import java.util.List;

/** A message between members (thesis 3.3). */
public sealed interface Message {
  /**
   * The sender's term. For {@link PreVote}, it is the term of the election that the sender would
   * start.
   */
  long term();

  /** Asks whether the receiver would vote for the sender. Changes no state (thesis 9.6). */
  record PreVote(long term, EntryId lastLog) implements Message {}

  /** The reply to {@link PreVote}. If granted, {@code term} is that of the request. */
  record PreVoteReply(long term, boolean granted) implements Message {}

  /**
   * Requests a vote (thesis 3.4).
   *
   * @param transfer whether the leader has requested this election (thesis 3.10)
   */
  record Vote(long term, EntryId lastLog, boolean transfer) implements Message {}

  /** The reply to {@link Vote}, sent once the vote is durable. */
  record VoteReply(long term, boolean granted) implements Message {}

  /**
   * Entries to append after {@code previous} (thesis 3.5).
   *
   * @param commit the leader's commit index, which may be greater than the last index in {@code
   *     entries}
   * @param round the leader's current read round; the follower echoes it in its reply
   */
  record Append(long term, EntryId previous, List<Entry> entries, long commit, long round)
      implements Message {}

  /**
   * The follower's log is durable and matches the leader's up to {@code match}.
   *
   * @param round the highest round that the follower has seen in this term
   */
  record Appended(long term, long match, long round) implements Message {}

  /**
   * The follower does not have the entry {@code rejected}, or the request came from an earlier
   * term. A follower with a damaged log may have acknowledged the entry before.
   *
   * @param hint the follower's last entry that could match the leader's log. Neither its index nor
   *     its term exceeds that of {@code rejected} (thesis 3.5)
   * @param round as in {@link Appended}; 0 if the request came from an earlier term
   */
  record AppendRejected(long term, EntryId rejected, EntryId hint, long round) implements Message {}

  /**
   * Keeps followers from starting an election, and confirms reads (thesis 3.4, 6.4).
   *
   * @param commit the leader's commit index, but at most the follower's match index
   */
  record Heartbeat(long term, long commit, long round) implements Message {}

  /** The reply to {@link Heartbeat}; {@code round} is as in {@link AppendRejected}. */
  record HeartbeatReply(long term, long round) implements Message {}

  /**
   * Announces a new commit index when there is no {@link Append} to carry it. {@code commit} is as
   * in {@link Heartbeat}. The next heartbeat repeats it, so there is no reply.
   */
  record Committed(long term, long commit) implements Message {}

  /**
   * Asks the leader for a read index (thesis 6.4).
   *
   * @param startNumber identifies the sender's current run; it increases with each restart
   * @param readId identifies the request; it increases within a run
   */
  record ReadIndex(long term, long startNumber, long readId) implements Message {}

  /**
   * The reply to {@link ReadIndex}. After receiving the request, the leader has confirmed that it
   * was still the leader when the request was sent. It uses a read round or its lease for this. If
   * the leader and the requester form a majority, the request itself is enough.
   *
   * @param leaderLastIndex the leader's last log index. The receiver cannot have acknowledged a
   *     higher index before its last restart
   * @param clusterTimeMillis the leader's cluster time when the round started or, without a round,
   *     when it replied
   */
  record ReadIndexReply(
      long term,
      long startNumber,
      long readId,
      long index,
      long leaderLastIndex,
      long clusterTimeMillis)
      implements Message {}

  /**
   * Refuses a {@link ReadIndex}: the sender is not the leader, or has too many pending requests.
   */
  record ReadIndexRefused(long term, long startNumber, long readId) implements Message {}

  /** The digest of the sender's state. Repeated until the leader replies. */
  record StateReport(long term, StateDigest checkpoint) implements Message {}

  /**
   * The reply to {@link StateReport}.
   *
   * @param majority the digest of the majority at that index; for an undecided verdict, the digest
   *     that the follower reported
   */
  record StateVerdict(long term, StateDigest majority, StateAgreement.Verdict verdict)
      implements Message {}

  /** The leader transfers its leadership: the receiver starts an election at once (thesis 3.10). */
  record TimeoutNow(long term) implements Message {}
}
