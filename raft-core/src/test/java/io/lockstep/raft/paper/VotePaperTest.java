package io.lockstep.raft.paper;

import static io.lockstep.raft.paper.Subject.B;
import static io.lockstep.raft.paper.Subject.C;
import static io.lockstep.raft.paper.Subject.heartbeat;
import static io.lockstep.raft.paper.Subject.id;
import static io.lockstep.raft.paper.Subject.vote;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.Message;
import io.lockstep.raft.RaftStatus.RoleName;
import org.junit.jupiter.api.Test;

/** Votes: Raft thesis 3.4, 3.6.1, 3.8 and 4.2.3. */
class VotePaperTest {
  /** 3.4: a server votes for at most one candidate per term, first come, first served. */
  @Test
  void aServerVotesOnceATerm() {
    Subject subject = Subject.fresh();
    subject.receive(B, vote(1, EntryId.NONE));
    subject.receive(C, vote(1, EntryId.NONE));
    assertTrue(subject.granted(B));
    assertFalse(subject.granted(C));
    subject.receive(B, vote(1, EntryId.NONE));
    assertTrue(subject.granted(B), "the same answer to the same question");
    subject.receive(C, vote(2, EntryId.NONE));
    assertTrue(subject.granted(C), "a new term, a new vote");
  }

  /**
   * 3.6.1: a server refuses a candidate with a less up-to-date log; it compares last terms first.
   */
  @Test
  void aLogWithALaterLastTermIsMoreUpToDate() {
    Subject subject = Subject.of(3, 3, 1, 3);
    subject.receive(B, vote(4, id(2, 9)));
    assertFalse(subject.granted(B));
    subject.receive(C, vote(4, id(4, 1)));
    assertTrue(subject.granted(C));
  }

  /** 3.6.1: if the last terms are equal, the longer log is more up to date. */
  @Test
  void withEqualLastTermsTheLongerLogIsMoreUpToDate() {
    Subject subject = Subject.of(3, 3, 1, 3);
    subject.receive(B, vote(4, id(3, 1)));
    assertFalse(subject.granted(B));
    subject.receive(C, vote(4, id(3, 2)));
    assertTrue(subject.granted(C));
  }

  /** 3.8, figure 3.1: term and vote are on stable storage before the answer is sent. */
  @Test
  void aVoteIsDurableBeforeItIsSent() {
    Subject subject = Subject.fresh().slowDisk();
    subject.receive(B, vote(1, EntryId.NONE));
    assertTrue(subject.takeSent().isEmpty());
    subject.settle();
    assertTrue(subject.granted(B));
  }

  /** 3.8: a server must not vote twice in a term, even after a restart. */
  @Test
  void aVoteIsRememberedAfterARestart() {
    Subject subject = Subject.fresh();
    subject.receive(B, vote(1, EntryId.NONE));
    subject.host.crash(0);
    subject.start();
    subject.receive(C, vote(1, EntryId.NONE));
    assertFalse(subject.granted(C));
  }

  /** 3.8: this is safe because the vote that the crash erased was never sent. */
  @Test
  void aVoteThatWasNotDurableIsGivenAgain() {
    Subject subject = Subject.fresh().slowDisk();
    subject.receive(B, vote(1, EntryId.NONE));
    assertTrue(subject.takeSent().isEmpty());
    subject.host.crash(0);
    subject.start();
    subject.receive(C, vote(1, EntryId.NONE));
    subject.settle();
    assertTrue(subject.granted(C));
    assertTrue(subject.sent(B, Message.VoteReply.class).isEmpty());
  }

  /** 3.8: messages that are waiting for the disk are dropped when the term changes. */
  @Test
  void aVoteOfAnEarlierTermIsNotSent() {
    Subject subject = Subject.fresh().slowDisk();
    subject.receive(B, vote(1, EntryId.NONE));
    subject.receive(C, vote(2, EntryId.NONE));
    subject.settle();
    assertTrue(subject.sent(B, Message.VoteReply.class).isEmpty());
    assertTrue(subject.granted(C));
  }

  /** Figure 3.1, Followers. */
  @Test
  void aGrantedVoteRestartsTheElectionTimeout() {
    Subject subject = Subject.fresh();
    subject.pass(490);
    subject.receive(B, vote(1, EntryId.NONE));
    subject.pass(490);
    assertEquals(RoleName.FOLLOWER, subject.role());
  }

  /** Figure 3.1, Followers: otherwise refused candidates could prevent an election. */
  @Test
  void aRefusedVoteDoesNotRestartTheElectionTimeout() {
    Subject subject = Subject.of(3, 3, 1, 3);
    for (int i = 0; i < 10; i++) {
      subject.receive(B, vote(4 + i, id(1, 1)));
      subject.pass(100);
    }
    assertFalse(subject.sent(C, Message.PreVote.class).isEmpty());
  }

  /** 4.2.3: the follower neither raises its term nor votes. */
  @Test
  void aCandidateCannotDisturbAFollowerWithAnActiveLeader() {
    Subject subject = Subject.fresh();
    subject.receive(B, heartbeat(1));
    subject.pass(490);
    subject.receive(C, vote(2, EntryId.NONE));
    assertEquals(1, subject.status().term());
    assertFalse(subject.granted(C));
    subject.pass(10);
    subject.receive(C, vote(2, EntryId.NONE));
    assertTrue(subject.granted(C));
  }

  /** 4.2.3: a leader with a quorum neither raises its term nor votes. */
  @Test
  void aCandidateCannotDisturbALeaderWithAQuorum() {
    Subject subject = Subject.leader(3, 1);
    subject.receive(B, vote(2, id(9, 9)));
    assertEquals(RoleName.LEADER, subject.role());
    subject.pass(510);
    subject.receive(B, vote(2, id(9, 9)));
    assertEquals(RoleName.FOLLOWER, subject.role());
    assertTrue(subject.granted(B));
  }

  /** 4.2.3, 3.10: the leader has requested the election. */
  @Test
  void aVoteForATransferIsGrantedInSpiteOfAnActiveLeader() {
    Subject subject = Subject.fresh();
    subject.receive(B, heartbeat(1));
    subject.receive(C, new Message.Vote(2, EntryId.NONE, true));
    assertEquals(2, subject.status().term());
    assertTrue(subject.granted(C));
  }
}
