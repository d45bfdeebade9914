package io.lockstep.raft.paper;

import static io.lockstep.raft.paper.Subject.B;
import static io.lockstep.raft.paper.Subject.C;
import static io.lockstep.raft.paper.Subject.append;
import static io.lockstep.raft.paper.Subject.entry;
import static io.lockstep.raft.paper.Subject.id;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.Message;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.RaftStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The follower's side of linearizable reads: Raft thesis 6.4. */
class FollowerReadPaperTest {
  /** The leader's cluster time when it replies. */
  private static final long TIME = 4_711;

  private static Subject following() {
    Subject subject = Subject.fresh();
    subject.receive(B, append(1, EntryId.NONE, 0, entry(1, 1)));
    subject.takeSent();
    return subject;
  }

  private static Message.ReadIndexReply answer(Message.ReadIndex asked, long index) {
    return new Message.ReadIndexReply(
        asked.term(), asked.startNumber(), asked.readId(), index, index, TIME);
  }

  /** 6.4: the follower then serves the read from its own state. */
  @Test
  void aFollowerRequestsAReadIndex() {
    Subject subject = following();
    long ticket = subject.read();
    Message.ReadIndex asked = subject.lastSent(B, Message.ReadIndex.class);
    assertTrue(subject.sent(C, Message.ReadIndex.class).isEmpty());
    subject.receive(B, answer(asked, 1));
    assertNull(subject.outcome(ticket), "not applied yet");
    subject.receive(B, new Message.Heartbeat(1, 1, 0));
    assertEquals(new Outcome.ReadAt(1), subject.outcome(ticket));
  }

  /** Reads that arrive after a request wait for the next one. */
  @Test
  void theReadsOfAFollowerShareTheNextRequest() {
    Subject subject = following();
    long first = subject.read();
    long second = subject.read();
    long third = subject.read();
    Message.ReadIndex asked = subject.lastSent(B, Message.ReadIndex.class);
    assertEquals(1, subject.sent(B, Message.ReadIndex.class).size());
    subject.receive(B, new Message.Heartbeat(1, 1, 0));
    subject.receive(B, answer(asked, 1));
    assertEquals(new Outcome.ReadAt(1), subject.outcome(first));
    assertNull(subject.outcome(second));
    Message.ReadIndex next = subject.lastSent(B, Message.ReadIndex.class);
    assertEquals(asked.readId() + 1, next.readId());
    subject.receive(B, answer(asked, 1));
    assertNull(subject.outcome(second), "an answer counts once");
    subject.receive(B, answer(next, 1));
    assertEquals(new Outcome.ReadAt(1), subject.outcome(second));
    assertEquals(new Outcome.ReadAt(1), subject.outcome(third));
  }

  @Test
  void aReplyToAnEarlierRunIsIgnored() {
    Subject subject = following();
    subject.read();
    Message.ReadIndex before = subject.lastSent(B, Message.ReadIndex.class);
    subject.host.crash(0);
    subject.start();
    subject.receive(B, new Message.Heartbeat(1, 1, 0));
    long ticket = subject.read();
    Message.ReadIndex asked = subject.lastSent(B, Message.ReadIndex.class);
    assertEquals(before.readId(), asked.readId());
    assertTrue(asked.startNumber() > before.startNumber());
    subject.receive(B, answer(before, 1));
    assertNull(subject.outcome(ticket));
    subject.receive(B, answer(asked, 1));
    assertEquals(new Outcome.ReadAt(1), subject.outcome(ticket));
  }

  /** The reply to the later request serves both reads. */
  @Test
  void aLostRequestIsNotRepeatedButFollowedByAnother() {
    Subject subject = following();
    long ticket = subject.read();
    Message.ReadIndex lost = subject.lastSent(B, Message.ReadIndex.class);
    subject.pass(100);
    subject.receive(B, new Message.Heartbeat(1, 1, 0));
    Message.ReadIndex next = subject.lastSent(B, Message.ReadIndex.class);
    assertEquals(2, subject.sent(B, Message.ReadIndex.class).size());
    assertEquals(lost.readId() + 1, next.readId(), "a new one");
    assertNull(subject.outcome(ticket));
    subject.receive(B, answer(next, 1));
    assertEquals(new Outcome.ReadAt(1), subject.outcome(ticket));
    long later = subject.read();
    subject.receive(B, answer(lost, 1));
    assertNull(subject.outcome(later), "that question was put long before");
  }

  /** A late reply serves only the reads that arrived before its request was sent. */
  @Test
  void aReplyMayTakeLongerThanAnElectionTimeout() {
    Subject subject = following();
    long early = subject.read();
    long sentAt = subject.nanos();
    Message.ReadIndex asked = subject.lastSent(B, Message.ReadIndex.class);
    long late = subject.read();
    for (int i = 0; i < 30; i++) {
      subject.pass(100);
      subject.receive(B, new Message.Heartbeat(1, 1, 0));
    }
    assertNull(subject.outcome(early));
    subject.receive(B, answer(asked, 1));
    assertEquals(new Outcome.ReadAt(1), subject.outcome(early));
    assertEquals(sentAt, subject.status().confirmedAtNanos());
    assertNull(subject.outcome(late));
    Message.ReadIndex second =
        new Message.ReadIndex(asked.term(), asked.startNumber(), asked.readId() + 1);
    subject.receive(B, answer(second, 1));
    assertEquals(new Outcome.ReadAt(1), subject.outcome(late));
  }

  @Test
  void withoutALeaderAReadIsRefused() {
    Subject subject = Subject.fresh();
    assertEquals(new Outcome.NotLeader(null), subject.outcome(subject.read()));
    subject.timeOut();
    assertEquals(new Outcome.NotLeader(null), subject.outcome(subject.read()));
  }

  @Test
  void aNewTermEndsTheRequests() {
    Subject subject = following();
    long asked = subject.read();
    long waiting = subject.read();
    subject.receive(C, append(2, id(1, 1), 0));
    assertEquals(new Outcome.NotLeader(null), subject.outcome(asked));
    assertEquals(new Outcome.NotLeader(null), subject.outcome(waiting));
  }

  @Test
  void aRefusedRequestRefusesItsReads() {
    Subject asking = following();
    long ticket = asking.read();
    Message.ReadIndex asked = asking.lastSent(B, Message.ReadIndex.class);

    Subject other = Subject.fresh();
    other.receive(B, asked);
    Message.ReadIndexRefused refusal = other.lastSent(B, Message.ReadIndexRefused.class);
    assertEquals(asked.readId(), refusal.readId());
    asking.receive(B, refusal);
    assertEquals(new Outcome.NotLeader(null), asking.outcome(ticket));
  }

  /** Reads beyond the limit are refused. */
  @Test
  void openReadsAreLimited() {
    Subject follower = following();
    for (int i = 0; i < 8; i++) {
      assertNull(follower.outcome(follower.read()));
    }
    assertEquals(new Outcome.Overloaded(), follower.outcome(follower.read()));
  }

  /** The follower sends one request per heartbeat interval. */
  @Test
  void theStalenessOfAFollowerCountsFromItsRequest() {
    Subject subject = following();
    subject.pass(100);
    long askedAt = subject.nanos();
    Message.ReadIndex asked = subject.lastSent(B, Message.ReadIndex.class);
    assertEquals(RaftStatus.NEVER, subject.status().confirmedAtNanos());
    subject.pass(50);
    subject.receive(B, answer(asked, 1));
    assertEquals(RaftStatus.NEVER, subject.status().confirmedAtNanos(), "not applied yet");
    subject.receive(B, new Message.Heartbeat(1, 1, 0));
    assertEquals(askedAt, subject.status().confirmedAtNanos());
    assertEquals(TIME, subject.status().confirmedClusterTimeMillis());
    subject.takeSent();
    subject.pass(50);
    assertFalse(subject.nothingSent(Message.ReadIndex.class), "the next one");
  }

  @Test
  void aRequestWithoutReadsDoesNotDelayAReader() {
    Subject follower = following();
    follower.pass(100);
    long idle = follower.lastSent(B, Message.ReadIndex.class).readId();
    follower.read();
    assertEquals(idle + 1, follower.lastSent(B, Message.ReadIndex.class).readId());
    follower.read();
    assertEquals(idle + 1, follower.lastSent(B, Message.ReadIndex.class).readId());
  }

  /** The old leader may be elected again, and then restarts its round numbers. */
  @Test
  void anAnswerToAnEarlierTermCarriesNoRound() {
    Subject follower = Subject.of(3, 5, 1);
    follower.receive(B, new Message.Heartbeat(3, 0, 99));
    assertEquals(
        new Message.HeartbeatReply(5, 0), follower.lastSent(B, Message.HeartbeatReply.class));
    follower.receive(B, new Message.Append(3, EntryId.NONE, List.of(), 0, 99));
    assertEquals(0, follower.lastSent(B, Message.AppendRejected.class).round());
  }

  @Test
  void aLaterReadGetsARequestBesideTheOneInFlight() {
    Subject subject = following();
    subject.read();
    Message.ReadIndex first = subject.lastSent(B, Message.ReadIndex.class);
    subject.pass(10);
    long late = subject.read();
    Message.ReadIndex second = subject.lastSent(B, Message.ReadIndex.class);
    subject.receive(B, new Message.Heartbeat(1, 1, 0));
    subject.receive(B, answer(first, 1));
    assertNull(subject.outcome(late));
    subject.receive(B, answer(second, 1));
    assertEquals(new Outcome.ReadAt(1), subject.outcome(late));
  }
}
