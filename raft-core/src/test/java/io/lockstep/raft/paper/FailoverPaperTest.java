package io.lockstep.raft.paper;

import static io.lockstep.raft.paper.Subject.B;
import static io.lockstep.raft.paper.Subject.C;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.Input;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus.RoleName;
import org.junit.jupiter.api.Test;

/**
 * Failover without an election timeout: after a hint that the leader's process has ended, and by a
 * transfer of leadership.
 */
class FailoverPaperTest {
  private static Subject follower(NodeId leader) {
    Subject subject = Subject.fresh();
    subject.receive(leader, new Message.Heartbeat(1, 0, 0));
    subject.takeSent();
    return subject;
  }

  private static void gone(Subject subject, NodeId peer) {
    subject.step(new Input.PeerGone(peer));
  }

  private static boolean grantsPreVote(Subject subject, NodeId candidate) {
    subject.receive(candidate, new Message.PreVote(2, EntryId.NONE));
    return subject.lastSent(candidate, Message.PreVoteReply.class).granted();
  }

  /** The next voter is the one that follows the leader in the ring of ids. */
  @Test
  void theNextVoterCampaignsAtOnce() {
    Subject subject = follower(C);
    gone(subject, C);
    subject.tick();
    assertEquals(RoleName.PRE_CANDIDATE, subject.role());
    assertEquals(1, subject.status().term(), "asking changes no term");
  }

  /**
   * Each voter waits half a heartbeat interval longer than the previous one, to avoid split votes.
   */
  @Test
  void otherVotersWaitForTheirTurn() {
    Subject subject = follower(B);
    gone(subject, B);
    subject.pass(40);
    assertTrue(subject.nothingSent(Message.PreVote.class));
    subject.pass(10);
    assertEquals(RoleName.PRE_CANDIDATE, subject.role());
  }

  @Test
  void aVoterGrantsOnlyIfItsLeaderSeemsToHaveEndedToo() {
    Subject blind = follower(B);
    assertFalse(grantsPreVote(blind, C));
    Subject sees = follower(B);
    gone(sees, B);
    assertTrue(grantsPreVote(sees, C));
    assertEquals(1, sees.status().term());
  }

  @Test
  void aMessageOfTheLeaderStartsTheTimeoutAgain() {
    Subject subject = follower(B);
    gone(subject, B);
    subject.receive(B, new Message.Heartbeat(1, 0, 0));
    assertFalse(grantsPreVote(subject, C));
    subject.takeSent();
    subject.pass(490);
    assertTrue(subject.nothingSent(Message.PreVote.class));
  }

  /** An unstable link must not cause one election after the other. */
  @Test
  void oneEarlyCampaignPerElectionTimeout() {
    Subject subject = follower(C);
    gone(subject, C);
    subject.tick();
    subject.receive(C, new Message.Heartbeat(1, 0, 0));
    subject.takeSent();
    for (int i = 0; i < 9; i++) {
      subject.pass(100);
      subject.receive(C, new Message.Heartbeat(1, 0, 0));
      gone(subject, C);
    }
    assertTrue(subject.nothingSent(Message.PreVote.class));
    subject.pass(100);
    subject.receive(C, new Message.Heartbeat(1, 0, 0));
    gone(subject, C);
    subject.tick();
    assertFalse(subject.nothingSent(Message.PreVote.class));
  }

  @Test
  void theEndOfAnotherPeerIsIgnored() {
    Subject subject = follower(B);
    gone(subject, C);
    subject.pass(400);
    assertTrue(subject.nothingSent(Message.PreVote.class));
    assertFalse(grantsPreVote(subject, C));
  }

  @Test
  void aLeaderIgnoresTheEndOfAFollower() {
    Subject subject = Subject.leader(3, 1);
    gone(subject, B);
    subject.tick();
    assertEquals(RoleName.LEADER, subject.role());
  }

  /** After half a minimum election timeout, it transfers to a voter that has the whole log. */
  @Test
  void aLeaderWithAStalledDiskTransfersItsLeadership() {
    Subject subject = Subject.leader(3, 1);
    subject.matchAll(B, C);
    subject.slowDisk();
    subject.propose("x");
    subject.receive(C, new Message.Appended(1, 2, 0));
    subject.takeSent();
    subject.pass(250);
    assertTrue(subject.nothingSent(Message.TimeoutNow.class));
    subject.pass(10);
    subject.matchAll(B);
    subject.pause(1);
    subject.matchAll(C);
    subject.pass(10);
    assertEquals(new Message.TimeoutNow(1), subject.lastSent(C, Message.TimeoutNow.class));
    assertTrue(subject.sent(B, Message.TimeoutNow.class).isEmpty());
  }

  @Test
  void aLeaderStaysIfAllDisksAreStalled() {
    Subject subject = Subject.leader(3, 1);
    subject.matchAll(B, C);
    subject.slowDisk();
    subject.propose("x");
    subject.takeSent();
    subject.pass(500);
    assertTrue(subject.nothingSent(Message.TimeoutNow.class));
    assertEquals(RoleName.LEADER, subject.role());
  }

  /**
   * It transfers as soon as a quorum answers, unless another leader was elected during the pause.
   */
  @Test
  void aLeaderTransfersItsLeadershipAfterAPause() {
    Subject subject = Subject.leader(3, 1);
    subject.matchAll(B, C);
    subject.takeSent();
    subject.pause(5_000);
    subject.tick();
    assertTrue(subject.nothingSent(Message.TimeoutNow.class), "first it listens");
    subject.pass(10);
    subject.receive(B, new Message.HeartbeatReply(1, 0));
    subject.tick();
    assertEquals(new Message.TimeoutNow(1), subject.lastSent(B, Message.TimeoutNow.class));
  }
}
