package io.lockstep.raft.core;

import org.jspecify.annotations.Nullable;

/**
 * Lets a leader answer reads without a round of heartbeats while lease reads are on (thesis 6.4.1).
 *
 * <p>A voter that answers the leader votes for no other candidate for the duration of the lease,
 * counted from when it received the message ({@link LeaderElection#boundByLease}). The leader
 * counts from when it sent the round, which is earlier, and subtracts an allowance for clock drift.
 * So no other leader can be elected before the lease has ended.
 *
 * <p>A voter's answer counts once its log includes an entry of this term and the latest membership:
 * from then on it knows the length of the lease, even after a restart. After a membership change,
 * the leader must acquire a new lease.
 *
 * <p>A leader that transfers its leadership gives up its lease for the rest of its term. Its
 * TimeoutNow message lets a voter campaign at once, and may be delivered at any later time.
 */
class LeaderLease {
  /**
   * The allowed difference between the rates of two clocks. With NTP the difference is below 1
   * permille; the large allowance is for machines without NTP.
   */
  static final long DRIFT_PERMILLE = 100;

  private static final long MILLI = 1_000_000;

  private record SentRound(long number, long sentNanos) {}

  private final RaftContext member;
  private final Replication replication;
  private final LeaderTerm term;

  /** The round that will renew the lease; null for none. */
  private @Nullable SentRound awaited;

  private SentRound latest = new SentRound(0, 0);

  /** The index of the membership for which the lease holds; -1 without a lease. */
  private long membershipIndex = -1;

  /** When the leader sent the round that last renewed the lease. */
  private long sinceNanos;

  private boolean ended;

  LeaderLease(LeaderTerm term) {
    this.term = term;
    this.member = term.member();
    this.replication = term.replication();
  }

  /** The leader is about to send messages of this round. */
  void roundStarts(long round) {
    latest = new SentRound(round, member.nowNanos);
    if (awaited == null) {
      awaited = latest;
    }
  }

  /** Renews the lease if a majority has answered the awaited round. */
  void answered() {
    SentRound oldest = awaited;
    if (oldest == null || !member.membership().leaseReads()) {
      return;
    }
    long round = replication.quorumRound(this::counts);
    if (round >= latest.number()) {
      renew(latest.sentNanos());
      awaited = null;
    } else if (round >= oldest.number()) {
      renew(oldest.sentNanos());
      awaited = latest;
    }
  }

  /** A majority has answered a round that was sent at {@code sentNanos}. */
  void renew(long sentNanos) {
    membershipIndex = member.view.index();
    sinceNanos = sentNanos;
  }

  /** Whether an answer of this voter counts: the voter must know the length of the lease. */
  boolean counts(Peer peer) {
    long known = Math.max(term.firstIndex(), member.view.index());
    return peer.progress.match() >= known;
  }

  /** Gives up the lease for the rest of this term. */
  void end() {
    ended = true;
  }

  /**
   * Whether the lease holds at the time of this step. If so, no other leader can have been elected.
   */
  boolean isValid() {
    long lease = member.membership().leaseMillis() * MILLI;
    return lease > 0
        && !ended
        && membershipIndex == member.view.index()
        && member.since(sinceNanos) < lease - lease / 1_000 * DRIFT_PERMILLE;
  }
}
