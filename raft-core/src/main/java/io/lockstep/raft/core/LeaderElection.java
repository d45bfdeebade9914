package io.lockstep.raft.core;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.HardState;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node's side of elections: its randomized timeout (thesis 3.4), and whether it grants votes and
 * pre-votes (3.6.1, 9.6). A node with an active leader ignores candidates (4.2.3).
 *
 * <p>While lease reads are on, the leader's {@link LeaderLease} relies on this rule: see {@link
 * #boundByLease}.
 */
class LeaderElection {
  /** The longest extension for slow disks, in maximum election timeouts. */
  private static final int EXTENSION_TIMEOUTS_MAX = 10;

  private final RaftContext member;
  private final SplitMix random;
  private final long startNanos;
  private long lastContactNanos;
  private long deadlineNanos;

  /** When {@link #campaignSoon} last shortened the election timeout. */
  private long shortenedNanos;

  LeaderElection(RaftContext member, long seed) {
    this.member = member;
    this.random = new SplitMix(seed);
    this.startNanos = member.nowNanos;
    this.lastContactNanos = member.nowNanos;
    this.shortenedNanos = member.nowNanos - member.electionNanosMax;
    restartTimer();
  }

  /** Starts another randomized election timeout. */
  void restartTimer() {
    long spread = member.electionNanosMax - member.electionNanosMin;
    deadlineNanos = member.nowNanos + member.electionNanosMin + random.below(spread);
  }

  /**
   * Extends the timeout after this node has stored its term and vote in {@code storeNanos}. The
   * other voters may need as long for theirs, behind a write that is in progress.
   */
  void extendTimer(long storeNanos) {
    long left =
        Math.clamp(deadlineNanos + storeNanos - member.nowNanos, 0, member.electionNanosMax);
    long forOthers = Math.min(2 * storeNanos, EXTENSION_TIMEOUTS_MAX * member.electionNanosMax);
    deadlineNanos = member.nowNanos + left + forOthers;
  }

  /** Records a message from a leader. This node's answer may renew the leader's lease. */
  void leaderContacted() {
    lastContactNanos = member.nowNanos;
    restartTimer();
  }

  /**
   * Ends the election timeout at once: a node that is the only voter need not wait for a leader.
   */
  void expireTimer() {
    deadlineNanos = member.nowNanos;
  }

  /**
   * Shortens the election timeout because the leader's process seems to have ended. The voters take
   * turns in the order of their ids, so that the first can win before the second campaigns. The
   * timeout is shortened at most once per election timeout, because an unstable link may report the
   * end of the process again and again.
   */
  void campaignSoon(NodeId leader) {
    if (member.since(shortenedNanos) < member.electionNanosMax) {
      return;
    }
    shortenedNanos = member.nowNanos;
    long turn = member.nowNanos + turnsAfter(leader) * member.heartbeatNanos / 2;
    if (turn - deadlineNanos < 0) {
      deadlineNanos = turn;
    }
  }

  /** The number of voters between {@code leader} and this node in id order, wrapping around. */
  private int turnsAfter(NodeId leader) {
    List<NodeId> voters = member.membership().voters();
    int distance = voters.indexOf(member.self) - voters.indexOf(leader);
    return (distance + voters.size()) % voters.size() - 1;
  }

  boolean timedOut() {
    return member.nowNanos - deadlineNanos >= 0 && !boundByLease();
  }

  /**
   * Whether this node may campaign as soon as the leader's process seems to have ended. While lease
   * reads are on it may not, because the leader may still be alive and hold a lease.
   */
  boolean mayCampaignEarly() {
    return member.leaseNanos() == 0;
  }

  /**
   * Whether a leader may hold a lease because of an answer from this node. Until the lease ends
   * this node neither votes nor campaigns, regardless of its term and role, unless that leader
   * transfers its leadership. After a restart this node waits too, because it may have answered a
   * leader just before the restart.
   */
  boolean boundByLease() {
    long lease = member.leaseNanos();
    return lease > 0
        && (member.since(lastContactNanos) < Math.max(lease, member.electionNanosMin)
            || startedWithin(Math.max(lease, member.electionNanosMax)));
  }

  boolean startedWithin(long nanos) {
    return member.since(startNanos) < nanos;
  }

  /** Answers whether this node would vote; this changes none of its state (thesis 9.6). */
  void preVoteRequested(Role role, NodeId candidate, Message.PreVote request) {
    boolean granted = grantsPreVote(role, candidate, request);
    long term = granted ? request.term() : member.term();
    member.send(candidate, new Message.PreVoteReply(term, granted));
  }

  void voteRequested(Role role, NodeId candidate, Message.Vote request) {
    boolean granted = request.term() == member.term() && grantsVote(role, candidate, request);
    if (granted) {
      vote(candidate);
    }
    member.send(candidate, new Message.VoteReply(member.term(), granted));
  }

  boolean grantsPreVote(Role role, NodeId candidate, Message.PreVote request) {
    boolean winnable =
        request.term() > member.term() || request.term() == member.term() && mayVoteFor(candidate);
    return winnable && canVote() && !ignoresCandidates(role) && upToDate(request.lastLog());
  }

  boolean grantsVote(Role role, NodeId candidate, Message.Vote request) {
    return canVote()
        && mayVoteFor(candidate)
        && (request.transfer() || !ignoresCandidates(role))
        && upToDate(request.lastLog());
  }

  /**
   * Whether this node may vote and campaign. Commits are safe because any two majorities share a
   * voter that has the committed entries (thesis 3.6.3). During a {@link LogRepair} this node may
   * have lost such entries, so it must not vote. The node must also be {@link
   * RaftContext#admitted}.
   */
  boolean canVote() {
    return !member.repair.active() && member.admitted();
  }

  private void vote(NodeId candidate) {
    HardState vote = new HardState(member.term(), candidate);
    if (!vote.equals(member.outbox.latestHardState())) {
      member.outbox.promise(vote);
    }
    restartTimer();
  }

  /** The candidate's log must be at least as up-to-date as this one (thesis 3.6.1). */
  boolean upToDate(EntryId candidateLast) {
    return candidateLast.atLeastAsUpToDateAs(member.log.last());
  }

  /** A node votes for one candidate per term, first come, first served (thesis 3.4). */
  boolean mayVoteFor(NodeId candidate) {
    @Nullable NodeId votedFor = member.outbox.latestHardState().votedFor();
    return votedFor == null || votedFor.equals(candidate);
  }

  /**
   * Whether this node refuses candidates, without changing its term, so that they cannot disturb a
   * working leader (thesis 4.2.3).
   */
  boolean ignoresCandidates(Role role) {
    return boundByLease() || role.hasActiveLeader();
  }
}
