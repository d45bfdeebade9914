package io.lockstep.raft.core;

import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus.RoleName;
import io.lockstep.raft.StateDigest;
import java.util.List;

/**
 * The role of a follower that knows the leader of its term. It replicates the leader's log (thesis
 * figure 3.1 AppendEntries, 3.5). It acknowledges entries once they are durable.
 */
non-sealed class Follower extends Role {
  private final NodeId leader;
  private final FollowerReads reads;
  private long contactNanos;
  private boolean leaderGone;

  /** The highest index up to which this log is known to match the leader's. */
  private long matched;

  private long acknowledged;
  private long round;

  /** When this node last reported a digest of its state. */
  private long reportedNanos;

  Follower(RaftContext member, NodeId leader) {
    super(member);
    this.leader = leader;
    this.reads = new FollowerReads(member, leader);
    this.contactNanos = member.nowNanos;
    this.reportedNanos = member.nowNanos;
    member.repair.leaderChanged();
  }

  NodeId leader() {
    return leader;
  }

  FollowerReads reads() {
    return reads;
  }

  @Override
  RoleName name() {
    return RoleName.FOLLOWER;
  }

  @Override
  NodeId knownLeader() {
    return leader;
  }

  @Override
  boolean hasActiveLeader() {
    return !leaderGone && member.since(contactNanos) < member.electionNanosMin;
  }

  void leaderContacted() {
    contactNanos = member.nowNanos;
    leaderGone = false;
  }

  /** The leader's process seems to have ended. */
  void leaderGone() {
    leaderGone = true;
  }

  @Override
  void read(long ticket) {
    reads.read(ticket);
  }

  @Override
  void close() {
    reads.close();
  }

  void append(Message.Append message) {
    round = Math.max(round, message.round());
    if (member.snapshots.restoring()) {
      return;
    }
    EntryId previous = message.previous();
    EntryId start = member.log.start();
    if (previous.index() < start.index()) {
      append(afterStart(message, start));
      return;
    }
    if (!holdsPrevious(previous)) {
      EntryId hint = member.log.lastAtOrBefore(previous.index(), previous.term());
      member.send(leader, new Message.AppendRejected(member.term(), previous, hint, round));
      return;
    }
    List<Entry> entries = message.entries();
    long end = previous.index() + entries.size();
    store(entries);
    matched = Math.max(matched, end);
    member.commitTo(Math.min(message.commit(), matched));
    if (end <= durableMatch()) {
      acknowledge();
    }
  }

  /**
   * Returns the message without the entries that this node has compacted. Those entries were
   * committed, so they match the leader's log (thesis 3.6.3).
   */
  private static Message.Append afterStart(Message.Append message, EntryId start) {
    List<Entry> entries = message.entries();
    long known = Math.min(start.index() - message.previous().index(), entries.size());
    return new Message.Append(
        message.term(),
        start,
        List.copyOf(entries.subList((int) known, entries.size())),
        message.commit(),
        message.round());
  }

  void heartbeat(Message.Heartbeat message) {
    round = Math.max(round, message.round());
    committed(message.commit());
    member.send(leader, new Message.HeartbeatReply(member.term(), round));
    if (member.since(reportedNanos) >= member.heartbeatNanos) {
      reportState();
    }
  }

  /**
   * The leader has committed the entries up to {@code commit}. This log should match the leader's
   * up to that index.
   */
  void committed(long commit) {
    if (member.repair.active() && commit > Math.max(matched, member.log.committed())) {
      reportLost(commit);
    } else {
      Invariant.check(
          commit <= member.log.lastIndex(),
          "the commit index sent to a follower is within its log",
          commit,
          member.log.lastIndex());
      if (!member.snapshots.restoring()) {
        member.commitTo(commit);
      }
    }
  }

  @Override
  void stateHashed(StateDigest own) {
    reportState();
  }

  /**
   * Sends this node's latest state hash to the leader, unless the leader has already reported
   * whether it matches the majority's.
   */
  private void reportState() {
    StateDigest own = member.stateCheck.unanswered();
    if (own != null) {
      reportedNanos = member.nowNanos;
      member.send(leader, new Message.StateReport(member.term(), own));
    }
  }

  /**
   * Tells the leader that this node has lost entries. The leader still assumes that this log
   * matches up to {@code index}.
   */
  private void reportLost(long index) {
    if (!member.snapshots.restoring()) {
      EntryId lost = new EntryId(member.term(), index);
      EntryId hint = member.log.lastAtOrBefore(index, member.term());
      member.send(leader, new Message.AppendRejected(member.term(), lost, hint, round));
    }
  }

  void readIndexReplied(Message.ReadIndexReply reply) {
    if (reply.startNumber() == member.startNumber) {
      member.repair.leaderLogEnd(reply.leaderLastIndex());
      member.repair.matched(durableMatch());
    }
    reads.replied(reply);
  }

  @Override
  void snapshotRestored(long index) {
    matched = Math.max(matched, index);
    acknowledge();
  }

  @Override
  void logFlushed() {
    if (durableMatch() > acknowledged) {
      acknowledge();
    }
  }

  /** The consistency check of AppendEntries (thesis 3.5). */
  boolean holdsPrevious(EntryId previous) {
    return member.log.holds(previous);
  }

  /** The highest index up to which this log matches the leader's and is durable. */
  long durableMatch() {
    return Math.min(matched, member.log.flushed());
  }

  private void acknowledge() {
    acknowledged = durableMatch();
    member.send(leader, new Message.Appended(member.term(), acknowledged, round));
    member.repair.matched(acknowledged);
  }

  /** Appends new entries. Truncates the log only if an entry conflicts (thesis 3.5). */
  private void store(List<Entry> entries) {
    RaftLog log = member.log;
    int known = 0;
    while (known < entries.size() && log.holds(entries.get(known).id())) {
      known++;
    }
    if (known == entries.size()) {
      return;
    }
    List<Entry> fresh = known == 0 ? entries : List.copyOf(entries.subList(known, entries.size()));
    long from = fresh.getFirst().index();
    if (from <= log.lastIndex()) {
      Invariant.check(from > matched, "matched entries must not be truncated (3.5)", from, matched);
      member.truncateFrom(from);
    }
    member.append(fresh);
    Invariant.check(
        log.last().term() <= member.term(), "an entry's term must not exceed the current term");
  }
}
