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
import io.lockstep.raft.HardState;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus.RoleName;
import org.junit.jupiter.api.Test;

/** A candidate first learns whether it could win: Raft thesis 9.6. */
class PreVotePaperTest {
  private static boolean preGranted(Subject subject, NodeId to) {
    return subject.lastSent(to, Message.PreVoteReply.class).granted();
  }

  /** 9.6: a candidate raises its term only after it has learned that it could win. */
  @Test
  void aPreVoteChangesNoTerm() {
    Subject subject = Subject.of(3, 4, 1, 4);
    subject.timeOut();
    assertEquals(RoleName.PRE_CANDIDATE, subject.role());
    assertEquals(new HardState(4, null), subject.host.disk().hardState());
    Message.PreVote asked = subject.lastSent(B, Message.PreVote.class);
    assertEquals(new Message.PreVote(5, id(4, 2)), asked);
    assertEquals(asked, subject.lastSent(C, Message.PreVote.class));
  }

  /** 9.6: a disconnected server repeats its pre-vote in the same term. */
  @Test
  void aServerCutOffNeverRaisesItsTerm() {
    Subject subject = Subject.of(5, 4, 1, 4);
    subject.pass(20_000);
    assertEquals(4, subject.status().term());
    assertTrue(subject.sent(B, Message.PreVote.class).size() >= 19, "it keeps asking");
  }

  @Test
  void aPreVoteNeedsAMajority() {
    Subject subject = Subject.of(5, 0);
    subject.timeOut();
    subject.receive(B, new Message.PreVoteReply(1, true));
    subject.receive(B, new Message.PreVoteReply(1, true));
    assertEquals(RoleName.PRE_CANDIDATE, subject.role());
    subject.receive(C, new Message.PreVoteReply(1, true));
    assertEquals(RoleName.CANDIDATE, subject.role());
  }

  /** 9.6: a refused pre-candidate waits for the next timeout as a follower. */
  @Test
  void aRefusedPreCandidateFollows() {
    Subject subject = Subject.fresh();
    subject.timeOut();
    subject.receive(B, new Message.PreVoteReply(0, false));
    assertEquals(RoleName.PRE_CANDIDATE, subject.role());
    subject.receive(C, new Message.PreVoteReply(0, false));
    assertEquals(RoleName.FOLLOWER, subject.role());
  }

  /** 9.6 and 3.3. */
  @Test
  void aRefusalOfALaterTermRaisesTheTerm() {
    Subject subject = Subject.fresh();
    subject.timeOut();
    subject.receive(B, new Message.PreVoteReply(7, false));
    assertEquals(RoleName.FOLLOWER, subject.role());
    assertEquals(7, subject.status().term());
  }

  @Test
  void aGrantedPreVoteDoesNotPreventAVote() {
    Subject subject = Subject.fresh();
    subject.receive(B, new Message.PreVote(1, EntryId.NONE));
    subject.receive(C, new Message.PreVote(1, EntryId.NONE));
    assertTrue(preGranted(subject, B) && preGranted(subject, C));
    assertEquals(HardState.INITIAL, subject.host.disk().hardState());
    assertEquals(1, subject.lastSent(B, Message.PreVoteReply.class).term());
  }

  /** 9.6: the candidate's log must be up to date. */
  @Test
  void aPreVoteNeedsAnUpToDateLog() {
    Subject subject = Subject.of(3, 2, 1, 2);
    subject.receive(B, new Message.PreVote(3, id(2, 1)));
    assertFalse(preGranted(subject, B));
    subject.receive(B, new Message.PreVote(3, id(1, 9)));
    assertFalse(preGranted(subject, B));
    subject.receive(B, new Message.PreVote(3, id(2, 2)));
    assertTrue(preGranted(subject, B));
  }

  /** 9.6: a leader counts as active for the minimum election timeout after its last message. */
  @Test
  void aPreVoteIsRefusedWhileALeaderIsActive() {
    Subject subject = Subject.fresh();
    subject.receive(B, heartbeat(1));
    subject.pass(490);
    subject.receive(C, new Message.PreVote(2, EntryId.NONE));
    assertFalse(preGranted(subject, C));
    subject.pass(10);
    subject.receive(C, new Message.PreVote(2, EntryId.NONE));
    assertTrue(preGranted(subject, C));
  }

  /** 9.6: the server could not vote in that term. */
  @Test
  void aPreVoteForATermAlreadyVotedInIsRefused() {
    Subject subject = Subject.fresh();
    subject.receive(B, vote(1, EntryId.NONE));
    subject.receive(C, new Message.PreVote(1, EntryId.NONE));
    assertFalse(preGranted(subject, C));
    subject.receive(B, new Message.PreVote(1, EntryId.NONE));
    assertTrue(preGranted(subject, B));
  }
}
