package io.lockstep.raft.core;

import io.lockstep.raft.HardState;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.core.Role.Candidate;
import io.lockstep.raft.core.Role.LeaderlessFollower;
import io.lockstep.raft.core.Role.PreCandidate;

/** A node's role, and how it changes (thesis figure 3.3, 9.6). */
final class RoleTransitions {
  private final RaftContext member;
  private final LeaderElection elections;
  private Role role;
  private long leaderChanges;

  RoleTransitions(RaftContext member, LeaderElection elections) {
    this.member = member;
    this.elections = elections;
    this.role = new LeaderlessFollower(member);
  }

  Role role() {
    return role;
  }

  /** How often the known leader changed. */
  long leaderChanges() {
    return leaderChanges;
  }

  /**
   * Follows {@code leader}, which sent a message in this term. Any other candidate of the term has
   * lost (thesis 3.4).
   */
  Follower leaderContacted(NodeId leader) {
    Follower follower = role instanceof Follower known ? known : follow(leader);
    Invariant.check(follower.leader().equals(leader), "a term has one leader (3.4)");
    follower.leaderContacted();
    elections.leaderContacted();
    return follower;
  }

  private Follower follow(NodeId leader) {
    Invariant.check(!(role instanceof Leader), "a term has one leader (3.4)");
    Follower follower = member.components.follower(member, leader);
    role = follower;
    leaderChanges++;
    return follower;
  }

  /**
   * Becomes a follower in the later term of {@code from}.
   *
   * @param transferred whether {@code from} campaigns because a leader has told it to
   */
  void adoptTerm(NodeId from, long term, boolean transferred) {
    if (role instanceof Leader leader) {
      leader.sawLaterTerm(from, term, transferred);
    }
    becomeFollower(term);
  }

  /** Becomes a follower in {@code term}, whose leader is not known yet. */
  void becomeFollower(long term) {
    if (term > member.term()) {
      member.outbox.promise(new HardState(term, null));
    }
    role.close();
    if (role instanceof Leader) {
      elections.restartTimer();
    }
    role = new LeaderlessFollower(member);
  }

  /** The election timeout has passed without a leader. */
  void timedOut() {
    if (member.mayLead() && elections.canVote()) {
      becomePreCandidate();
    } else {
      becomeFollower(member.term());
      elections.restartTimer();
    }
  }

  private void becomePreCandidate() {
    role.close();
    elections.restartTimer();
    PreCandidate candidate = new PreCandidate(member, role.votesOfTerm());
    role = candidate;
    broadcast(new Message.PreVote(member.term() + 1, member.log.last()));
    preVoted(candidate.votes.record(member.self, true));
  }

  void preVoted(VoteResult result) {
    switch (result) {
      case WON -> becomeCandidate(false);
      case LOST -> becomeFollower(member.term());
      case PENDING -> {}
    }
  }

  /** The leader transfers its leadership to this node: no pre-vote is needed (thesis 3.10). */
  void timeoutNow() {
    if (member.mayLead() && elections.canVote()) {
      becomeCandidate(true);
    }
  }

  /** The vote requests are sent once this node's own vote is durable (thesis 3.4). */
  private void becomeCandidate(boolean transfer) {
    role.close();
    elections.restartTimer();
    member.outbox.promise(new HardState(member.term() + 1, member.self));
    role = new Candidate(member);
    broadcast(new Message.Vote(member.term(), member.log.last(), transfer));
  }

  void voted(VoteResult result) {
    switch (result) {
      case WON -> becomeLeader();
      case LOST -> becomeFollower(member.term());
      case PENDING -> {}
    }
  }

  private void becomeLeader() {
    Leader leader = new Leader(member);
    role = leader;
    leaderChanges++;
    leader.begin();
  }

  private void broadcast(Message message) {
    for (NodeId peer : member.view.peers()) {
      if (member.membership().isVoter(peer)) {
        member.send(peer, message);
      }
    }
  }
}
