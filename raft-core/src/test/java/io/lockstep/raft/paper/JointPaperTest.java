package io.lockstep.raft.paper;

import static io.lockstep.raft.paper.Subject.A;
import static io.lockstep.raft.paper.Subject.B;
import static io.lockstep.raft.paper.Subject.C;
import static io.lockstep.raft.paper.Subject.D;
import static io.lockstep.raft.paper.Subject.E;
import static io.lockstep.raft.paper.Subject.append;
import static io.lockstep.raft.paper.Subject.contact;
import static io.lockstep.raft.paper.Subject.id;
import static io.lockstep.raft.paper.Subject.joint;
import static io.lockstep.raft.paper.Subject.membership;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.ChangeOutcome;
import io.lockstep.raft.ChangeRefusal;
import io.lockstep.raft.Effect;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.Input;
import io.lockstep.raft.Membership;
import io.lockstep.raft.MembershipChange;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus.RoleName;
import io.lockstep.raft.TransferCause;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How voters change: Raft thesis 4.2.2, 4.2.3 and 4.3. */
class JointPaperTest {
  private static final Membership ABC = new Membership(List.of(A, B, C));

  /** A leader that has committed an entry of its term. */
  private static Subject leader(int voters) {
    Subject subject = Subject.leader(voters, 1);
    subject.matchAll(subject.others().toArray(NodeId[]::new));
    subject.takeSent();
    return subject;
  }

  private static MembershipChange remove(NodeId id) {
    return new MembershipChange.Remove(id);
  }

  /** A follower of b with this uncommitted membership. */
  private static Subject follower(Membership membership) {
    Subject subject = Subject.fresh();
    subject.receive(B, append(1, EntryId.NONE, 0, membership(1, 1, membership)));
    subject.takeSent();
    return subject;
  }

  /** 4.3: the leader stores the joint configuration as a log entry and replicates it to all. */
  @Test
  void aChangeOfVotersBeginsJoint() {
    Subject subject = leader(3);
    subject.change(remove(C));
    assertEquals(joint(ABC, A, B), subject.membership());
    for (NodeId peer : List.of(B, C)) {
      Entry entry = subject.lastSent(peer, Message.Append.class).entries().getFirst();
      assertEquals(EntryKind.MEMBERSHIP, entry.kind(), "to those of both sets");
    }
  }

  /** 4.3: once the joint configuration is committed, the leader appends the new configuration. */
  @Test
  void aJointMembershipThatIsCommittedIsFollowedByTheNewOne() {
    Subject subject = leader(3);
    long ticket = subject.change(remove(C));
    subject.matchAll(B);
    assertEquals(new Membership(List.of(A, B)), subject.membership());
    assertEquals(2, subject.status().commitIndex());
    assertNull(subject.changed(ticket), "it is done when the new one is committed");
    subject.matchAll(B);
    assertEquals(new ChangeOutcome.Done(3, new Membership(List.of(A, B))), subject.changed(ticket));
  }

  /** 4.3: agreement needs a majority of the old and of the new configuration. */
  @Test
  void aCommitNeedsBothMajorities() {
    Subject subject = leader(5);
    replace(subject);
    subject.receive(B, new Message.Appended(1, last(subject), 0));
    subject.receive(C, new Message.Appended(1, last(subject), 0));
    assertTrue(subject.membership().joint(), "of a, b, d, e and f only a and b have it");
    subject.receive(D, new Message.Appended(1, last(subject), 0));
    assertFalse(subject.membership().joint());
  }

  /** Begins the change from a, b, c, d, e to a, b, d, e, f. */
  private static void replace(Subject subject) {
    NodeId f = Subject.F;
    subject.change(new MembershipChange.AddLearner(contact(f), false, C));
    subject.matchAll(B, C, D, E);
    subject.receive(f, new Message.Appended(1, last(subject), 0));
    subject.tick();
    assertEquals(List.of(A, B, D, E, f), subject.membership().voters());
    assertEquals(List.of(A, B, C, D, E), subject.membership().outgoing());
  }

  private static long last(Subject subject) {
    return subject.status().lastLog().index();
  }

  /** 4.3: elections need both majorities too, and so do the pre-votes before them (9.6). */
  @Test
  void anElectionNeedsBothMajorities() {
    Membership joint = joint(ABC, A, D, E);
    Subject subject = follower(joint);
    subject.timeOut();
    subject.receive(B, new Message.PreVoteReply(2, true));
    subject.receive(C, new Message.PreVoteReply(2, true));
    assertEquals(RoleName.PRE_CANDIDATE, subject.role());
    subject.receive(D, new Message.PreVoteReply(2, true));
    assertEquals(RoleName.CANDIDATE, subject.role());
    subject.receive(D, new Message.VoteReply(2, true));
    subject.receive(E, new Message.VoteReply(2, true));
    assertEquals(RoleName.CANDIDATE, subject.role());
    subject.receive(C, new Message.VoteReply(2, true));
    assertEquals(RoleName.LEADER, subject.role());
  }

  /** 4.3: a candidate that loses either majority loses the election. */
  @Test
  void anElectionIsLostWithOneMajority() {
    Subject subject = follower(joint(ABC, A, D, E));
    subject.timeOut();
    subject.receive(D, new Message.PreVoteReply(1, false));
    subject.receive(E, new Message.PreVoteReply(1, false));
    assertEquals(RoleName.FOLLOWER, subject.role());
  }

  /** 4.3, 6.4: a read round needs both majorities. */
  @Test
  void aReadRoundNeedsBothMajorities() {
    Subject subject = leader(5);
    replace(subject);
    long ticket = subject.read();
    subject.echo(B, C);
    assertNull(subject.outcome(ticket));
    subject.echo(E);
    assertNotNull(subject.outcome(ticket));
  }

  /** 4.3, 6.2: a leader without the answers of one of the two majorities steps down. */
  @Test
  void aLeaderNeedsBothMajorities() {
    Subject subject = leader(3);
    subject.change(new MembershipChange.AddLearner(contact(D), false, C));
    subject.matchAll(B, C);
    subject.receive(D, new Message.Appended(1, last(subject), 0));
    subject.tick();
    assertEquals(List.of(A, B, D), subject.membership().voters());
    for (int i = 0; i < 11; i++) {
      subject.pass(100);
      subject.receive(C, new Message.HeartbeatReply(1, 0));
    }
    assertEquals(RoleName.FOLLOWER, subject.role(), "a and c are no majority of a, b and d");
  }

  /** 4.3: any server from either configuration may serve as leader. */
  @Test
  void anOutgoingVoterMayLeadInJointConsensus() {
    Subject subject = follower(joint(ABC, B, C));
    subject.campaign();
    assertEquals(RoleName.CANDIDATE, subject.role());
  }

  /** 4.3: a new leader that commits an inherited joint configuration then appends the new one. */
  @Test
  void aNewLeaderEndsAJointMembership() {
    Subject subject = follower(joint(ABC, A, B));
    subject.elect();
    assertTrue(subject.membership().joint(), "not before it is committed");
    subject.matchAll(B);
    assertEquals(new Membership(List.of(A, B)), subject.membership());
  }

  /** A new leader also ends a joint configuration that was committed before its term. */
  @Test
  void aNewLeaderEndsACommittedJointMembership() {
    Subject subject = follower(joint(ABC, A, B));
    subject.receive(B, new Message.Heartbeat(1, 1, 0));
    assertEquals(1, subject.status().commitIndex());
    subject.elect();
    subject.matchAll(B);
    assertEquals(new Membership(List.of(A, B)), subject.membership());
    assertEquals(EntryKind.MEMBERSHIP, subject.host.disk().entries().getLast().kind());
  }

  /** 4.2.2: a removed leader steps down when the new configuration is committed. */
  @Test
  void aRemovedLeaderStepsDown() {
    Subject subject = leader(3);
    long ticket = subject.change(remove(A));
    subject.matchAll(B, C);
    assertEquals(new Membership(List.of(B, C)), subject.membership());
    assertEquals(RoleName.LEADER, subject.role(), "it is not committed yet");
    subject.takeSent();
    subject.receive(B, new Message.Appended(1, 3, 0));
    subject.receive(C, new Message.Appended(1, 3, 0));
    assertEquals(3, subject.status().commitIndex());
    assertNotNull(subject.changed(ticket));
    boolean handedOver =
        !subject.sent(B, Message.TimeoutNow.class).isEmpty()
            || !subject.sent(C, Message.TimeoutNow.class).isEmpty();
    assertTrue(handedOver, "it hands over");
    subject.pass(1_010);
    assertEquals(RoleName.FOLLOWER, subject.role(), "it goes also when nobody takes over");
    subject.takeSent();
    subject.pass(5_000);
    assertTrue(subject.takeSent().isEmpty(), "and does not come back");
  }

  /** A removed leader does not count itself while it manages a cluster that it is not part of. */
  @Test
  void aRemovedLeaderDoesNotCountItself() {
    Subject subject = leader(3);
    subject.change(remove(A));
    subject.matchAll(B, C);
    long index = last(subject);
    subject.receive(B, new Message.Appended(1, index, 0));
    assertEquals(index - 1, subject.status().commitIndex(), "b alone is no majority of b and c");
    subject.receive(C, new Message.Appended(1, index, 0));
    assertEquals(index, subject.status().commitIndex());
  }

  /** 4.2.2, figure 4.6: a server that is not in its latest configuration still starts elections. */
  @Test
  void aRemovedServerCampaignsUntilTheChangeIsCommitted() {
    Subject subject = follower(new Membership(List.of(B)));
    subject.timeOut();
    assertEquals(RoleName.PRE_CANDIDATE, subject.role(), "its own vote does not count");
    subject.receive(B, new Message.PreVoteReply(2, true));
    subject.receive(B, new Message.VoteReply(2, true));
    assertEquals(RoleName.LEADER, subject.role());
    subject.receive(B, new Message.Appended(2, 2, 0));
    assertEquals(2, subject.status().commitIndex());
    subject.pass(1_010);
    assertEquals(RoleName.FOLLOWER, subject.role());
  }

  /** 4.2.2: a removed server stops campaigning once it knows that its removal is committed. */
  @Test
  void aServerThatKnowsItsRemovalDoesNotCampaign() {
    Subject subject = follower(new Membership(List.of(B, C)));
    subject.receive(B, new Message.Heartbeat(1, 1, 0));
    subject.takeSent();
    subject.pass(5_000);
    assertTrue(subject.nothingSent(Message.PreVote.class));
  }

  /** 4.2.3: a server that does not know of its removal gets no votes, and raises no term. */
  @Test
  void aRemovedServerDoesNotDisturbTheLeader() {
    Subject subject = leader(3);
    subject.change(remove(C));
    subject.matchAll(B);
    subject.matchAll(B);
    subject.takeSent();
    subject.receive(C, new Message.PreVote(2, id(1, 1)));
    assertFalse(subject.lastSent(C, Message.PreVoteReply.class).granted());
    subject.receive(C, new Message.Vote(9, id(1, 9), false));
    assertEquals(1, subject.status().term());
    assertEquals(RoleName.LEADER, subject.role());
  }

  /** The leader keeps sending the commit index to the removed member for an election timeout. */
  @Test
  void aRemovedMemberLearnsOfItsRemoval() {
    Subject subject = leader(3);
    subject.change(remove(C));
    subject.matchAll(B, C);
    subject.receive(B, new Message.Appended(1, 3, 0));
    assertEquals(3, subject.status().commitIndex());
    MembershipChange back = new MembershipChange.AddLearner(contact(C), false, null);
    assertEquals(
        new ChangeRefusal.InFlight(3),
        subject.refusal(subject.change(back)),
        "one that comes back is another, of which nothing is known");
    subject.takeSent();
    subject.receive(C, new Message.Appended(1, 3, 0));
    assertEquals(3, subject.lastSent(C, Message.Committed.class).commit());
    Effect gone = new Effect.MembershipChanged(id(1, 3), new Membership(List.of(A, B)), List.of(B));
    assertFalse(subject.told().contains(gone));
    for (int i = 0; i < 11; i++) {
      subject.pass(100);
      subject.receive(B, new Message.HeartbeatReply(1, 0));
    }
    assertTrue(subject.told().contains(gone));
    subject.takeSent();
    subject.pass(300);
    assertTrue(subject.sent(C, Message.class).isEmpty());
    assertNull(subject.changed(subject.change(back)));
  }

  /** The removed member learns of its removal even if the leader begins another change at once. */
  @Test
  void aRemovedMemberStaysReachableDuringTheNextChange() {
    Subject subject = leader(3);
    subject.change(remove(C));
    subject.matchAll(B);
    subject.matchAll(B);
    assertEquals(3, subject.status().commitIndex());
    subject.change(new MembershipChange.AddLearner(contact(D), true, null));
    assertEquals(4, last(subject));
    subject.receive(C, new Message.Appended(1, 3, 0));
    subject.takeSent();
    subject.pass(100);
    assertEquals(3, subject.lastSent(C, Message.Heartbeat.class).commit());
  }

  /** A member that returns after its removal may have lost its disk. */
  @Test
  void nothingIsAssumedOfTheLogOfAMemberThatReturns() {
    Subject subject = leader(3);
    subject.change(remove(C));
    subject.matchAll(B, C);
    subject.matchAll(B, C);
    for (int i = 0; i < 9; i++) {
      subject.pass(100);
      subject.receive(B, new Message.HeartbeatReply(1, 0));
    }
    subject.pause(150);
    subject.propose("x");
    subject.matchAll(B);
    subject.change(new MembershipChange.AddLearner(contact(C), true, null));
    subject.pass(100);
    assertEquals(0, subject.lastSent(C, Message.Heartbeat.class).commit());
  }

  /** 3.10: an outgoing voter could not lead after the change. */
  @Test
  void leadershipIsNotTransferredToAnOutgoingVoter() {
    Subject subject = leader(3);
    subject.change(remove(C));
    subject.receive(C, new Message.Appended(1, 2, 0));
    subject.step(new Input.TransferLeadership(C, TransferCause.REQUESTED));
    assertTrue(subject.nothingSent(Message.TimeoutNow.class));
    assertNull(subject.outcome(subject.propose("x")), "no transfer is under way");
  }

  /** The next leader can begin the change instead. */
  @Test
  void noChangeDuringATransfer() {
    Subject subject = leader(3);
    subject.step(new Input.TransferLeadership(B, TransferCause.REQUESTED));
    assertEquals(new ChangeOutcome.NotLeader(null), subject.changed(subject.change(remove(C))));
  }

  @Test
  void aChangeThatWouldLoseTheQuorumIsRefused() {
    Subject subject = Subject.leader(3, 1);
    subject.matchAll(B);
    subject.takeSent();
    assertEquals(
        new ChangeRefusal.QuorumLost(2, 1, 2, true),
        subject.refusal(subject.change(remove(B))),
        "c was never heard, so a would be one of two");
    assertNull(subject.changed(subject.change(remove(C))), "but who is lost may go");
  }

  /** A voter that has not answered within an election timeout counts as unavailable. */
  @Test
  void aSilentVoterIsNotCounted() {
    Subject subject = leader(3);
    for (int i = 0; i < 10; i++) {
      subject.pass(100);
      subject.receive(B, new Message.HeartbeatReply(1, 0));
    }
    assertEquals(
        new ChangeRefusal.QuorumLost(2, 1, 2, true), subject.refusal(subject.change(remove(B))));
  }

  @Test
  void theLastVoterIsNotRemoved() {
    Subject subject = Subject.of(1, 0);
    subject.tick();
    assertEquals(new ChangeRefusal.LastVoter(A), subject.refusal(subject.change(remove(A))));
  }

  @Test
  void aLoneVoterBecomesOneOfTwoAndBack() {
    Subject subject = Subject.of(1, 0);
    subject.tick();
    subject.change(new MembershipChange.AddLearner(contact(B), false, null));
    subject.receive(B, new Message.Appended(1, 2, 0));
    subject.tick();
    assertEquals(2, subject.status().commitIndex(), "both decide now");
    subject.receive(B, new Message.Appended(1, 3, 0));
    subject.receive(B, new Message.Appended(1, 4, 0));
    assertEquals(4, subject.status().commitIndex());
    long ticket = subject.change(remove(B));
    subject.receive(B, new Message.Appended(1, 5, 0));
    assertEquals(6, subject.status().commitIndex());
    assertNotNull(subject.changed(ticket));
    assertEquals(List.of(A), subject.membership().voters());
  }
}
