package io.lockstep.raft.paper;

import static io.lockstep.raft.paper.Subject.A;
import static io.lockstep.raft.paper.Subject.B;
import static io.lockstep.raft.paper.Subject.C;
import static io.lockstep.raft.paper.Subject.append;
import static io.lockstep.raft.paper.Subject.id;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.HardState;
import io.lockstep.raft.Input;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.RaftStatus.RoleName;
import io.lockstep.raft.TransferCause;
import org.junit.jupiter.api.Test;

/** Leadership transfer: Raft thesis 3.10. */
class TransferPaperTest {
  private static Subject leader() {
    Subject subject = Subject.leader(3, 1);
    subject.matchAll(B);
    subject.takeSent();
    return subject;
  }

  private static void transfer(Subject subject, NodeId to) {
    subject.step(new Input.TransferLeadership(to, TransferCause.REQUESTED));
  }

  /** 3.10, step 1: the prior leader stops accepting new client requests. */
  @Test
  void noProposalIsTakenDuringATransfer() {
    Subject subject = leader();
    transfer(subject, C);
    long last = subject.status().lastLog().index();
    assertEquals(new Outcome.NotLeader(null), subject.outcome(subject.propose("x")));
    assertEquals(last, subject.status().lastLog().index(), "certainly not appended");
  }

  /** 3.10, step 2: the target's log is brought up to date first. */
  @Test
  void theTargetIsBroughtUpToDateFirst() {
    Subject subject = leader();
    transfer(subject, C);
    assertTrue(subject.nothingSent(Message.TimeoutNow.class));
    subject.receive(C, new Message.AppendRejected(1, id(0, 0), EntryId.NONE, 0));
    subject.receive(C, new Message.Appended(1, 1, 0));
    assertEquals(new Message.TimeoutNow(1), subject.lastSent(C, Message.TimeoutNow.class));
    assertTrue(subject.sent(B, Message.TimeoutNow.class).isEmpty());
  }

  /** 3.10, step 3: TimeoutNow makes the target campaign at once. */
  @Test
  void anUpToDateTargetIsSentTimeoutNowAtOnce() {
    Subject subject = leader();
    transfer(subject, B);
    assertEquals(new Message.TimeoutNow(1), subject.lastSent(B, Message.TimeoutNow.class));
  }

  /** 3.10: the target neither waits for an election timeout nor runs a pre-vote. */
  @Test
  void theTargetCampaignsAtOnce() {
    Subject subject = Subject.fresh();
    subject.receive(B, append(1, EntryId.NONE, 0));
    subject.receive(B, new Message.TimeoutNow(1));
    assertEquals(RoleName.CANDIDATE, subject.role());
    assertEquals(new Message.Vote(2, EntryId.NONE, true), subject.lastSent(C, Message.Vote.class));
    assertTrue(subject.nothingSent(Message.PreVote.class));
  }

  /** 3.10: the prior leader votes for the target and steps down in the new term. */
  @Test
  void thePriorLeaderStepsDown() {
    Subject subject = leader();
    transfer(subject, B);
    subject.receive(B, new Message.Vote(2, id(1, 1), true));
    assertEquals(RoleName.FOLLOWER, subject.role());
    assertTrue(subject.lastSent(B, Message.VoteReply.class).granted());
    assertEquals(new HardState(2, B), subject.host.disk().hardState());
  }

  /**
   * 3.10: if the transfer takes about an election timeout, the prior leader aborts it and resumes.
   */
  @Test
  void aTransferThatTakesTooLongIsAborted() {
    Subject subject = leader();
    transfer(subject, C);
    for (int i = 0; i < 10; i++) {
      assertEquals(new Outcome.NotLeader(null), subject.outcome(subject.propose("x")));
      subject.pass(100);
      subject.receive(B, new Message.HeartbeatReply(1, 0));
    }
    assertNull(subject.outcome(subject.propose("x")));
    assertEquals(RoleName.LEADER, subject.role());
  }

  @Test
  void withoutATargetTheMostUpToDatePeerIsChosen() {
    Subject subject = leader();
    transfer(subject, null);
    assertEquals(new Message.TimeoutNow(1), subject.lastSent(B, Message.TimeoutNow.class));
  }

  /** The leader itself and nodes that are not voters cannot be targets. */
  @Test
  void anImpossibleTargetIsIgnored() {
    Subject subject = leader();
    transfer(subject, A);
    transfer(subject, new NodeId("x"));
    assertTrue(subject.takeSent().isEmpty());
    assertNull(subject.outcome(subject.propose("x")));
  }

  /** TimeoutNow may be lost, so the leader repeats it with each heartbeat. */
  @Test
  void timeoutNowIsRepeated() {
    Subject subject = leader();
    transfer(subject, B);
    subject.pass(200);
    assertTrue(subject.sent(B, Message.TimeoutNow.class).size() >= 2);
  }

  /** Only the leader of the current term may send TimeoutNow. */
  @Test
  void timeoutNowOfOtherNodesIsIgnored() {
    Subject subject = Subject.fresh();
    subject.receive(B, append(2, EntryId.NONE, 0));
    subject.receive(C, new Message.TimeoutNow(2));
    subject.receive(B, new Message.TimeoutNow(1));
    assertEquals(RoleName.FOLLOWER, subject.role());
    transfer(subject, C);
    assertEquals(RoleName.FOLLOWER, subject.role());
    assertEquals(2, subject.status().term());
  }
}
