package io.lockstep.raft.paper;

import static io.lockstep.raft.paper.Subject.B;
import static io.lockstep.raft.paper.Subject.C;
import static io.lockstep.raft.paper.Subject.append;
import static io.lockstep.raft.paper.Subject.heartbeat;
import static io.lockstep.raft.paper.Subject.id;
import static io.lockstep.raft.paper.Subject.vote;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.HardState;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus.RoleName;
import org.junit.jupiter.api.Test;

/** Terms: Raft thesis 3.3. */
class TermPaperTest {
  /** 3.3: a candidate or leader that learns of a later term becomes a follower. */
  @Test
  void aLaterTermMakesAFollower() {
    Subject candidate = Subject.fresh();
    candidate.campaign();
    candidate.receive(B, new Message.VoteReply(9, false));
    assertEquals(RoleName.FOLLOWER, candidate.role());
    assertEquals(9, candidate.status().term());

    Subject leader = Subject.leader(3, 1);
    leader.receive(C, new Message.HeartbeatReply(9, 0));
    assertEquals(RoleName.FOLLOWER, leader.role());
    assertEquals(new HardState(9, null), leader.host.disk().hardState());
  }

  /** 3.3: the rejection has the current term. */
  @Test
  void requestsOfAnEarlierTermAreRejected() {
    Subject subject = Subject.of(3, 4, 1, 4);
    subject.receive(B, vote(3, id(9, 9)));
    assertEquals(new Message.VoteReply(4, false), subject.lastSent(B, Message.VoteReply.class));
    subject.receive(B, heartbeat(3));
    assertEquals(
        new Message.HeartbeatReply(4, 0), subject.lastSent(B, Message.HeartbeatReply.class));
    subject.receive(B, append(3, id(4, 2), 0));
    assertEquals(4, subject.lastSent(B, Message.AppendRejected.class).term());
    subject.receive(B, new Message.PreVote(3, id(9, 9)));
    assertEquals(
        new Message.PreVoteReply(4, false), subject.lastSent(B, Message.PreVoteReply.class));
    assertNull(subject.status().leader());
  }

  /** 4.1: a node outside the membership may only request votes or act as leader. */
  @Test
  void answersOfNodesThatAreNoPeersAreIgnored() {
    Subject subject = Subject.fresh();
    NodeId stranger = new NodeId("x");
    subject.receive(stranger, new Message.VoteReply(7, true));
    subject.receive(stranger, new Message.PreVoteReply(7, false));
    subject.receive(stranger, new Message.Appended(7, 1, 1));
    subject.receive(stranger, new Message.TimeoutNow(7));
    assertEquals(0, subject.status().term());
    assertTrue(subject.takeSent().isEmpty());
  }

  /** 3.4: Election Safety. */
  @Test
  void aSecondLeaderOfATermIsABrokenInvariant() {
    Subject follower = Subject.fresh();
    follower.receive(B, heartbeat(1));
    assertThrows(Invariant.Broken.class, () -> follower.receive(C, heartbeat(1)));
    Subject leader = Subject.leader(3, 1);
    assertThrows(Invariant.Broken.class, () -> leader.receive(C, heartbeat(1)));
  }

  /** 3.8: the stored term is lower than the term of the last entry. */
  @Test
  void aLostTermIsABrokenInvariant() {
    assertThrows(Invariant.Broken.class, () -> Subject.of(3, 1, 1, 2));
  }
}
