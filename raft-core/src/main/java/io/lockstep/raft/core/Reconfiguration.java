package io.lockstep.raft.core;

import io.lockstep.raft.ChangeOutcome;
import io.lockstep.raft.ChangeRefusal;
import io.lockstep.raft.Learner;
import io.lockstep.raft.MemberInfo;
import io.lockstep.raft.Membership;
import io.lockstep.raft.MembershipChange;
import io.lockstep.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A leader's side of membership changes (thesis 4.3). Learners are added and removed in one step.
 * Voters change through joint consensus, which the next leader completes if this one fails. The
 * leader refuses a change while another one is in progress, and until it has committed an entry of
 * its term.
 */
class Reconfiguration {
  private final RaftContext member;
  private final Proposals proposals;
  private final Replication replication;
  private final LeaderTerm term;

  /** The ticket of the change in progress; null if no caller waits for one. */
  private @Nullable Long ticket;

  private boolean removed;

  Reconfiguration(LeaderTerm term, Proposals proposals) {
    this.term = term;
    this.member = term.member();
    this.replication = term.replication();
    this.proposals = proposals;
  }

  /**
   * Begins a change. Returns true if the leader has appended a new membership; otherwise the change
   * is already answered.
   */
  boolean change(long ticket, MembershipChange change, List<MemberInfo> known) {
    ChangeRefusal refusal = refusal(change, known);
    if (refusal != null) {
      member.answer(ticket, new ChangeOutcome.Refused(refusal));
      return false;
    }
    Membership next = after(change);
    if (next.equals(member.membership())) {
      member.answer(ticket, new ChangeOutcome.Done(member.view.index(), next));
      return false;
    }
    this.ticket = ticket;
    proposals.appendMembership(next.withContacts(known));
    return true;
  }

  /**
   * Promotes a learner that is caught up and is not an observer. Returns true if the leader has
   * appended a new membership.
   */
  boolean promote() {
    if (member.membership().learners().isEmpty() || temporaryRefusal() != null) {
      return false;
    }
    for (Learner learner : member.membership().learners()) {
      MembershipChange promotion = new MembershipChange.Promote(learner.id());
      if (!learner.observer() && refusal(promotion, List.of()) == null) {
        proposals.appendMembership(after(promotion));
        return true;
      }
    }
    return false;
  }

  /**
   * The commit index has advanced. If a joint membership is committed, appends the membership that
   * ends joint consensus, even if an earlier leader began the change. Otherwise the change is
   * complete, and is answered. Returns true if the leader has appended a new membership.
   */
  boolean committed() {
    MembershipView view = member.view;
    if (!view.committed()) {
      return false;
    }
    if (view.active().joint()) {
      proposals.appendMembership(view.active().settled());
      return true;
    }
    Long completed = ticket;
    if (completed != null) {
      ticket = null;
      member.answer(completed, new ChangeOutcome.Done(view.index(), view.active()));
    }
    removed = mustLeave();
    return false;
  }

  /** Whether the committed membership no longer lists this leader as a voter. */
  boolean removed() {
    return removed;
  }

  /** Called when this node steps down. A later leader decides whether the change takes effect. */
  void close() {
    Long open = ticket;
    if (open != null) {
      ticket = null;
      member.answer(open, new ChangeOutcome.Unknown());
    }
  }

  boolean mustLeave() {
    return !member.membership().isVoter(member.self);
  }

  boolean established() {
    return term.hasCommitted();
  }

  /** The reason to refuse every change at this time; null if there is none. */
  private @Nullable ChangeRefusal temporaryRefusal() {
    if (!established()) {
      return new ChangeRefusal.LeaderTooNew();
    }
    MembershipView view = member.view;
    return view.changing() ? new ChangeRefusal.InFlight(view.index()) : null;
  }

  private @Nullable ChangeRefusal refusal(MembershipChange change, List<MemberInfo> known) {
    ChangeRefusal temporary = temporaryRefusal();
    if (temporary != null) {
      return temporary;
    }
    return switch (change) {
      case MembershipChange.AddLearner add -> refusal(add, known);
      case MembershipChange.Promote promote -> refusal(promote);
      case MembershipChange.Remove remove -> refusal(remove);
      case MembershipChange.Move(NodeId id, String storage, String _) ->
          member.membership().lists(id, storage) ? null : new ChangeRefusal.UnknownMember(id);
      case MembershipChange.LeaseReads _ -> null;
    };
  }

  private @Nullable ChangeRefusal refusal(MembershipChange.AddLearner add, List<MemberInfo> known) {
    Membership old = member.membership();
    MemberInfo contact = add.contact();
    if (old.isMember(contact.id())) {
      return new ChangeRefusal.AlreadyMember(contact.id());
    }
    // A removed member remains a peer for a while. Its id cannot be reused during that time.
    if (member.view.peers().contains(contact.id())) {
      return new ChangeRefusal.InFlight(member.view.index());
    }
    for (MemberInfo other : old.withContacts(known).contacts()) {
      if (other.storage().equals(contact.storage())) {
        return new ChangeRefusal.AlreadyMember(other.id());
      }
    }
    if (add.replaces() != null && !old.isVoter(add.replaces())) {
      return new ChangeRefusal.UnknownMember(add.replaces());
    }
    long futureVoters =
        old.learners().stream().filter(each -> !each.observer() && each.replaces() == null).count();
    boolean addsVoter = !add.observer() && add.replaces() == null;
    if (addsVoter && old.voters().size() + futureVoters >= Membership.VOTERS_MAX) {
      return new ChangeRefusal.TooManyVoters(Membership.VOTERS_MAX);
    }
    return old.learners().size() >= Membership.LEARNERS_MAX
        ? new ChangeRefusal.TooManyLearners(Membership.LEARNERS_MAX)
        : null;
  }

  private @Nullable ChangeRefusal refusal(MembershipChange.Promote promote) {
    NodeId id = promote.id();
    if (member.membership().isVoter(id)) {
      return new ChangeRefusal.AlreadyMember(id);
    }
    Peer peer = replication.peer(id);
    if (member.membership().learner(id) == null || peer == null) {
      return new ChangeRefusal.UnknownMember(id);
    }
    List<NodeId> voters = votersAfter(promote);
    if (voters.size() > Membership.VOTERS_MAX) {
      return new ChangeRefusal.TooManyVoters(Membership.VOTERS_MAX);
    }
    return peer.catchUp.caughtUp(member.nowNanos)
        ? quorumLost(voters)
        : new ChangeRefusal.NotCaughtUp(id, peer.progress.match(), member.log.lastIndex());
  }

  private @Nullable ChangeRefusal refusal(MembershipChange.Remove remove) {
    if (member.membership().learner(remove.id()) != null) {
      return null;
    }
    if (!member.membership().isVoter(remove.id())) {
      return new ChangeRefusal.UnknownMember(remove.id());
    }
    List<NodeId> voters = votersAfter(remove);
    return voters.isEmpty() ? new ChangeRefusal.LastVoter(remove.id()) : quorumLost(voters);
  }

  /** Refuses a change if the old or the new voters could not commit it. */
  private @Nullable ChangeRefusal quorumLost(List<NodeId> voters) {
    ChangeRefusal before = quorumLost(member.membership().voters(), false);
    return before != null ? before : quorumLost(voters, true);
  }

  private @Nullable ChangeRefusal quorumLost(List<NodeId> voters, boolean after) {
    int heard = (int) voters.stream().filter(this::isActive).count();
    int needed = Majority.of(voters.size());
    return heard < needed
        ? new ChangeRefusal.QuorumLost(voters.size(), heard, needed, after)
        : null;
  }

  private boolean isActive(NodeId voter) {
    if (voter.equals(member.self)) {
      return true;
    }
    Peer peer = replication.peer(voter);
    return peer != null
        && peer.answered
        && member.since(peer.lastContactNanos) < member.electionNanosMax;
  }

  Membership after(MembershipChange change) {
    Membership old = member.membership();
    return switch (change) {
      case MembershipChange.AddLearner(MemberInfo contact, boolean observer, NodeId replaces) ->
          old.withLearner(new Learner(contact.id(), observer, replaces), contact);
      case MembershipChange.Promote promote -> old.joining(votersAfter(promote));
      case MembershipChange.Remove(NodeId id) ->
          old.isVoter(id) ? old.joining(votersAfter(change)) : old.withoutLearner(id);
      case MembershipChange.Move(NodeId id, String _, String peer) -> old.withAddress(id, peer);
      case MembershipChange.LeaseReads(boolean on) ->
          on == old.leaseReads() ? old : old.withLease(on ? leaseMillis() : 0);
    };
  }

  /**
   * The length of the leader's lease while lease reads are on. Voters refuse other candidates for a
   * minimum election timeout anyway, so a lease of that length does not delay an election.
   */
  private long leaseMillis() {
    return Math.min(member.options.electionTimeoutMillisMin(), Membership.LEASE_MILLIS_MAX);
  }

  private List<NodeId> votersAfter(MembershipChange change) {
    List<NodeId> voters = new ArrayList<>(member.membership().voters());
    switch (change) {
      case MembershipChange.AddLearner _,
          MembershipChange.Move _,
          MembershipChange.LeaseReads _ -> {}
      case MembershipChange.Promote(NodeId id) -> {
        Learner learner = member.membership().learner(id);
        if (learner != null && learner.replaces() != null) {
          voters.remove(learner.replaces());
        }
        voters.add(id);
      }
      case MembershipChange.Remove(NodeId id) -> voters.remove(id);
    }
    return voters;
  }
}
