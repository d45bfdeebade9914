package io.lockstep.raft.paper;

import static io.lockstep.raft.paper.Subject.A;
import static io.lockstep.raft.paper.Subject.B;
import static io.lockstep.raft.paper.Subject.C;
import static io.lockstep.raft.paper.Subject.D;
import static io.lockstep.raft.paper.Subject.append;
import static io.lockstep.raft.paper.Subject.heartbeat;
import static io.lockstep.raft.paper.Subject.id;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.HardState;
import io.lockstep.raft.Message;
import io.lockstep.raft.RaftStatus.RoleName;
import io.lockstep.raft.core.RaftCore;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Leader election: Raft thesis 3.4, 3.8 and 6.2. */
class ElectionPaperTest {
  /** 3.4: servers begin as followers. */
  @Test
  void serversStartAsFollowers() {
    Subject subject = Subject.of(3, 4, 1, 4);
    assertEquals(RoleName.FOLLOWER, subject.role());
    assertEquals(4, subject.status().term());
    assertNull(subject.status().leader());
  }

  /** 3.4: a server remains a follower as long as it receives messages of a leader. */
  @Test
  void heartbeatsKeepAFollower() {
    Subject subject = Subject.fresh();
    for (int i = 0; i < 50; i++) {
      subject.receive(B, heartbeat(1));
      subject.pass(490);
    }
    assertEquals(RoleName.FOLLOWER, subject.role());
    assertEquals(B, subject.status().leader());
  }

  /** 3.4: election timeouts are chosen at random from a fixed interval. */
  @Test
  void electionTimeoutsAreRandomizedWithinTheirBounds() {
    Subject subject = new Subject(3, Subject.OPTIONS, RaftCore::new);
    TreeSet<Long> waits = new TreeSet<>();
    for (int i = 0; i < 60; i++) {
      subject.start();
      long start = subject.nanos();
      subject.timeOut();
      waits.add((subject.nanos() - start) / 1_000_000);
      subject.host.crash(0);
    }
    assertTrue(waits.first() >= 500, "not below the minimum: " + waits);
    assertTrue(waits.last() <= 1_010, "not above the maximum: " + waits);
    assertTrue(waits.size() >= 20, "spread: " + waits);
  }

  /** 3.4: a candidate raises its term, votes for itself and requests the votes of all others. */
  @Test
  void aCandidateRaisesItsTermAndRequestsVotes() {
    Subject subject = Subject.of(3, 4, 1, 4);
    subject.campaign();
    assertEquals(new HardState(5, A), subject.host.disk().hardState());
    assertEquals(new Message.Vote(5, id(4, 2), false), subject.lastSent(B, Message.Vote.class));
    assertEquals(new Message.Vote(5, id(4, 2), false), subject.lastSent(C, Message.Vote.class));
  }

  /**
   * 3.8, figure 3.1: a candidate makes its own vote durable before it counts that vote or requests
   * others.
   */
  @Test
  void aCandidateRequestsVotesOnceItsOwnIsDurable() {
    Subject subject = Subject.fresh();
    subject.timeOut();
    subject.slowDisk();
    subject.receive(B, new Message.PreVoteReply(1, true));
    assertTrue(subject.nothingSent(Message.Vote.class));
    subject.settle();
    assertEquals(1, subject.sent(B, Message.Vote.class).size());
    assertEquals(1, subject.sent(C, Message.Vote.class).size());
  }

  /** 3.4: a candidate with the votes of a majority wins. */
  @Test
  void aMajorityOfVotesWins() {
    Subject subject = Subject.of(5, 0);
    subject.campaign();
    subject.receive(B, new Message.VoteReply(1, true));
    assertEquals(RoleName.CANDIDATE, subject.role());
    subject.receive(C, new Message.VoteReply(1, true));
    assertEquals(RoleName.LEADER, subject.role());
  }

  /** 3.4: repeated votes of one server count once. */
  @Test
  void aVoteIsCountedOnce() {
    Subject subject = Subject.of(5, 0);
    subject.campaign();
    for (int i = 0; i < 5; i++) {
      subject.receive(B, new Message.VoteReply(1, true));
    }
    assertEquals(RoleName.CANDIDATE, subject.role());
  }

  /** 3.4: only votes of the same term count. */
  @Test
  void votesOfAnEarlierTermDoNotCount() {
    Subject subject = Subject.of(3, 4, 1, 4);
    subject.campaign();
    subject.receive(B, new Message.VoteReply(4, true));
    subject.receive(C, new Message.VoteReply(4, true));
    assertEquals(RoleName.CANDIDATE, subject.role());
  }

  /** 3.4: a new leader sends messages to all other servers. */
  @Test
  void aNewLeaderSendsMessagesAtOnce() {
    Subject subject = Subject.fresh();
    subject.campaign();
    subject.takeSent();
    subject.receive(B, new Message.VoteReply(1, true));
    assertEquals(1, subject.sent(B, Message.Append.class).size());
    assertEquals(1, subject.sent(C, Message.Append.class).size());
    assertEquals(A, subject.status().leader());
  }

  /** 3.4: leaders send heartbeats from time to time to keep their authority. */
  @Test
  void aLeaderSendsHeartbeats() {
    Subject subject = Subject.leader(3, 1);
    subject.takeSent();
    subject.pass(400);
    assertEquals(4, subject.sent(B, Message.Heartbeat.class).size());
    assertEquals(4, subject.sent(C, Message.Heartbeat.class).size());
  }

  /** 3.4: a candidate follows a leader of its term or a later one. */
  @Test
  void aCandidateFollowsTheLeaderOfItsTerm() {
    Subject subject = Subject.fresh();
    subject.campaign();
    subject.receive(C, append(1, EntryId.NONE, 0));
    assertEquals(RoleName.FOLLOWER, subject.role());
    assertEquals(C, subject.status().leader());
    assertEquals(A, subject.host.disk().hardState().votedFor(), "its vote is not forgotten");
  }

  /** 3.4: a candidate rejects a leader of an earlier term and goes on. */
  @Test
  void aCandidateRejectsALeaderOfAnEarlierTerm() {
    Subject subject = Subject.of(3, 4, 1, 4);
    subject.campaign();
    subject.receive(C, append(4, id(4, 2), 0));
    assertEquals(RoleName.CANDIDATE, subject.role());
    assertEquals(5, subject.lastSent(C, Message.AppendRejected.class).term());
  }

  /** 3.4: a candidate that does not win times out and starts a new election. */
  @Test
  void aSplitVoteIsFollowedByAnotherElection() {
    Subject subject = Subject.fresh();
    subject.campaign();
    subject.timeOut();
    assertEquals(RoleName.PRE_CANDIDATE, subject.role());
    assertEquals(2, subject.lastSent(B, Message.PreVote.class).term());
    subject.receive(B, new Message.PreVoteReply(2, true));
    assertEquals(2, subject.status().term());
    assertEquals(RoleName.CANDIDATE, subject.role());
  }

  /** 3.4: a candidate that a majority has refused cannot win. */
  @Test
  void aMajorityOfRefusalsMakesACandidateAFollower() {
    Subject subject = Subject.of(5, 0);
    subject.campaign();
    subject.receive(B, new Message.VoteReply(1, false));
    subject.receive(C, new Message.VoteReply(1, false));
    assertEquals(RoleName.CANDIDATE, subject.role());
    subject.receive(D, new Message.VoteReply(1, false));
    assertEquals(RoleName.FOLLOWER, subject.role());
  }

  /** 6.2: a leader without answers of a majority for an election timeout steps down. */
  @Test
  void aLeaderWithoutAQuorumStepsDown() {
    Subject subject = Subject.leader(5, 1);
    subject.pass(500);
    subject.receive(B, new Message.HeartbeatReply(1, 0));
    subject.receive(C, new Message.HeartbeatReply(1, 0));
    subject.pass(1_000);
    assertEquals(RoleName.LEADER, subject.role());
    subject.receive(B, new Message.HeartbeatReply(1, 0));
    subject.pass(10);
    assertEquals(RoleName.FOLLOWER, subject.role());
    assertEquals(1, subject.status().term());
  }

  /** 3.4: in a single-node cluster, one vote is a majority. */
  @Test
  void aLoneVoterElectsItself() {
    Subject subject = Subject.of(1, 0).slowDisk();
    subject.tick();
    assertEquals(RoleName.CANDIDATE, subject.role());
    subject.settle();
    assertEquals(RoleName.LEADER, subject.role());
    assertEquals(1, subject.status().commitIndex());
    subject.pass(5_000);
    assertEquals(RoleName.LEADER, subject.role());
    assertTrue(subject.takeSent().isEmpty());
  }

  @Test
  void leaderChangesAreCounted() {
    Subject subject = Subject.fresh();
    subject.receive(B, heartbeat(1));
    subject.receive(B, heartbeat(1));
    assertEquals(1, subject.status().leaderChanges());
    subject.receive(C, heartbeat(2));
    assertEquals(2, subject.status().leaderChanges());
    subject.elect();
    assertEquals(3, subject.status().leaderChanges());
  }
}
