package io.lockstep.raft;

import java.util.List;

/** A message between members (thesis 3.3). */
public sealed interface Message {
  /** The sender's term; in {@link PreVote} the term of the election that the sender would start. */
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
   * @param commit the leader's commit index, which may be after the last of the entries
   * @param round the read round that a reply confirms
   */
  record Append(long term, EntryId previous, List<Entry> entries, long commit, long round)
      implements Message {}

  /**
   * The follower's log matches the leader's up to {@code match}, durably.
   *
   * @param round the highest round that the follower has seen in this term
   */
  record Appended(long term, long match, long round) implements Message {}

  /**
   * The follower does not have the entry {@code rejected}, or the request was of an earlier term. A
   * follower with a damaged log may have acknowledged the entry before.
   *
   * @param hint the follower's last entry that can match: at or before {@code rejected}, and of no
   *     later term (thesis 3.5)
   * @param round as in {@link Appended}; 0 if the request was of an earlier term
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
   * Announces a new commit index when no {@link Append} follows that would contain it. {@code
   * commit} is as in {@link Heartbeat}. The next heartbeat repeats it, so there is no reply.
   */
  record Committed(long term, long commit) implements Message {}

  /**
   * Requests the index at which the sender may serve reads (thesis 6.4).
   *
   * @param startNumber the start number of the sender's current run
   * @param readId increases within a run
   */
  record ReadIndex(long term, long startNumber, long readId) implements Message {}

  /**
   * The reply to {@link ReadIndex}. After the request arrived, the leader has confirmed that it led
   * when the request was sent: by a read round, by its lease, or by the request itself if the two
   * members are a majority.
   *
   * @param leaderLastIndex the end of the leader's log: earlier runs of the receiver cannot have
   *     acknowledged more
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

  /** The reply to {@link ReadIndex} of a node that does not lead, or has too many open requests. */
  record ReadIndexRefused(long term, long startNumber, long readId) implements Message {}

  /** The digest of the sender's state. Repeated until the leader replies. */
  record StateReport(long term, StateDigest checkpoint) implements Message {}

  /**
   * The reply to {@link StateReport}.
   *
   * @param majority the digest of the majority at that index; if undecided, the reported one
   */
  record StateVerdict(long term, StateDigest majority, StateAgreement.Verdict verdict)
      implements Message {}

  /** The leader transfers its leadership: the receiver starts an election at once (thesis 3.10). */
  record TimeoutNow(long term) implements Message {}
}
