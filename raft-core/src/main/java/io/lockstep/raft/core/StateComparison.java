package io.lockstep.raft.core;

import io.lockstep.raft.Membership;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.StateAgreement.Verdict;
import io.lockstep.raft.StateDigest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Compares the members' states on the leader, by their digests at the same index. If a majority of
 * the voters has the same digest, a member with another digest has diverged. If the voters' digests
 * differ and none gains a majority within an election timeout, the verdict for all members is
 * {@link Verdict#UNDECIDED} until a majority agrees.
 *
 * <p>Members report a digest until they receive its verdict, so lost messages do no harm.
 */
class StateComparison {
  private final RaftContext member;
  private final Replication replication;

  /** By index, then by member. */
  private final TreeMap<Long, TreeMap<NodeId, StateDigest>> reports = new TreeMap<>();

  /** The highest index at which a majority agrees. */
  private long settledIndex;

  /** The highest index at which the voters' digests differ and none has a majority; 0 for none. */
  private long conflictIndex;

  /** When the conflict began, or when a majority last agreed, whichever is later. */
  private long conflictNanos;

  StateComparison(RaftContext member, Replication replication) {
    this.member = member;
    this.replication = replication;
    for (StateDigest own : member.stateCheck.recent()) {
      enter(member.self, own);
    }
  }

  void hashed(StateDigest own) {
    enter(member.self, own);
    judge(own.index());
  }

  void reported(Peer peer, StateDigest reported) {
    if (reported.index() > member.log.lastIndex()) {
      return;
    }
    enter(peer.id, reported);
    judge(reported.index());
    answer(peer, reported);
  }

  /** Sets this node's verdict to undecided if the voters' digests have differed for too long. */
  void tick() {
    if (inDoubt()) {
      Map<NodeId, StateDigest> last = reports.get(conflictIndex);
      StateDigest own = last == null ? null : last.get(member.self);
      if (own != null && member.stateCheck.agreement().verdict() == Verdict.AGREED) {
        member.stateCheck.recordVerdict(Verdict.UNDECIDED, own);
      }
    }
  }

  /**
   * Removes the reports of former members, because a new member may have the same id and another
   * state.
   */
  void reconfigure() {
    for (TreeMap<NodeId, StateDigest> each : reports.values()) {
      each.keySet().removeIf(id -> !id.equals(member.self) && replication.peer(id) == null);
    }
  }

  private void enter(NodeId from, StateDigest checkpoint) {
    reports.computeIfAbsent(checkpoint.index(), _ -> new TreeMap<>()).put(from, checkpoint);
    if (reports.size() > LocalStateCheck.KEPT_MAX) {
      reports.pollFirstEntry();
    }
  }

  private void judge(long index) {
    TreeMap<NodeId, StateDigest> digests = reports.get(index);
    if (digests == null) {
      return;
    }
    StateDigest right = majority(digests);
    if (right != null) {
      settle(digests, right);
    } else if (index > settledIndex && differ(digests)) {
      if (conflictIndex == 0) {
        conflictNanos = member.nowNanos;
      }
      conflictIndex = Math.max(conflictIndex, index);
    }
  }

  private void settle(Map<NodeId, StateDigest> digests, StateDigest right) {
    for (Peer peer : replication.peers()) {
      StateDigest theirs = digests.get(peer.id);
      if (theirs != null && theirs.comparableWith(right)) {
        peer.diverged = theirs.hash() != right.hash();
      }
    }
    StateDigest own = digests.get(member.self);
    if (own != null && digests.size() > 1) {
      member.stateCheck.recordVerdict(verdict(own, right), right);
    }
    if (right.index() > settledIndex) {
      settledIndex = right.index();
      conflictNanos = member.nowNanos;
    }
    findConflict();
  }

  /** Looks for differences after the last index at which a majority agrees. */
  private void findConflict() {
    conflictIndex = 0;
    for (var later : reports.tailMap(settledIndex, false).entrySet()) {
      if (differ(later.getValue())) {
        conflictIndex = later.getKey();
      }
    }
  }

  private void answer(Peer peer, StateDigest reported) {
    TreeMap<NodeId, StateDigest> digests = reports.get(reported.index());
    StateDigest right = digests == null ? null : majority(digests);
    if (right != null) {
      if (right.comparableWith(reported)) {
        tell(peer, right, verdict(reported, right));
      }
    } else if (inDoubt()) {
      tell(peer, reported, Verdict.UNDECIDED);
    }
  }

  private void tell(Peer peer, StateDigest others, Verdict verdict) {
    member.send(peer.id, new Message.StateVerdict(member.term(), others, verdict));
  }

  private static Verdict verdict(StateDigest theirs, StateDigest right) {
    return theirs.hash() == right.hash() ? Verdict.AGREED : Verdict.DIVERGED;
  }

  private boolean inDoubt() {
    return conflictIndex != 0 && member.since(conflictNanos) >= member.electionNanosMax;
  }

  /** The digest of a majority of the voters; null if there is none yet. */
  private @Nullable StateDigest majority(Map<NodeId, StateDigest> digests) {
    Membership active = member.membership();
    for (StateDigest candidate : digests.values()) {
      if (isMajority(digests, candidate, active.voters())
          && (active.outgoing().isEmpty() || isMajority(digests, candidate, active.outgoing()))) {
        return candidate;
      }
    }
    return null;
  }

  private static boolean isMajority(
      Map<NodeId, StateDigest> digests, StateDigest candidate, List<NodeId> voters) {
    long same = voters.stream().filter(voter -> candidate.equals(digests.get(voter))).count();
    return same >= Majority.of(voters.size());
  }

  /**
   * Whether the digests of two voters differ. Ignores voters that have diverged from a majority.
   */
  private boolean differ(Map<NodeId, StateDigest> digests) {
    @Nullable StateDigest first = null;
    for (Map.Entry<NodeId, StateDigest> each : digests.entrySet()) {
      StateDigest one = each.getValue();
      if (mayBeRight(each.getKey())) {
        if (first != null && first.comparableWith(one) && first.hash() != one.hash()) {
          return true;
        }
        first = one;
      }
    }
    return false;
  }

  private boolean mayBeRight(NodeId id) {
    Peer peer = replication.peer(id);
    boolean diverged = peer == null ? member.stateCheck.diverged() : peer.diverged;
    return member.membership().isVoter(id) && !diverged;
  }
}
