package io.lockstep.raft.paper;

import static io.lockstep.raft.paper.Subject.A;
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
import io.lockstep.raft.RaftStatus.RoleName;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Linearizable reads without the log: Raft thesis 6.4, with numbered rounds. */
class ReadPaperTest {
  /** A leader that has committed an entry of its term, without a round in progress. */
  private static Subject serving() {
    return serving(3);
  }

  private static Subject serving(int voters) {
    Subject subject = Subject.leader(voters, 1);
    subject.matchAll(B, C);
    subject.pass(10);
    subject.echo(B, C);
    subject.takeSent();
    return subject;
  }

  private static Subject following() {
    Subject subject = Subject.fresh();
    subject.receive(B, append(1, EntryId.NONE, 0, entry(1, 1)));
    subject.takeSent();
    return subject;
  }

  /** The leader's cluster time when it replies. */
  private static final long TIME = 4_711;

  private static long round(Subject subject) {
    return subject.lastSent(B, Message.Heartbeat.class).round();
  }

  private static Message.HeartbeatReply reply(long term, long round) {
    return new Message.HeartbeatReply(term, round);
  }

  private static Message.ReadIndexReply answer(Message.ReadIndex asked, long index) {
    return new Message.ReadIndexReply(
        asked.term(), asked.startNumber(), asked.readId(), index, index, TIME);
  }

  /** 6.4, step 1: no read before an entry of the leader's own term is committed. */
  @Test
  void aReadWaitsForTheFirstCommitOfTheTerm() {
    Subject subject = Subject.leader(3, 3, 1, 2);
    long ticket = subject.read();
    subject.pass(10);
    subject.echo(B, C);
    assertNull(subject.outcome(ticket), "its leadership is confirmed, its commit index is not");
    subject.matchAll(B);
    subject.echo(B);
    assertEquals(new Outcome.ReadAt(3), subject.outcome(ticket));
  }

  /** 6.4, steps 2 and 3: its index is the commit index at the start of the round. */
  @Test
  void aReadNeedsOneRoundOfHeartbeats() {
    Subject subject = serving();
    long ticket = subject.read();
    assertNull(subject.outcome(ticket));
    assertEquals(1, subject.sent(B, Message.Heartbeat.class).size());
    assertEquals(1, subject.sent(C, Message.Heartbeat.class).size());
    subject.echo(C);
    assertEquals(new Outcome.ReadAt(1), subject.outcome(ticket));
  }

  /** 6.4, step 4. */
  @Test
  void aReadWaitsUntilItsIndexIsApplied() {
    Subject subject = serving().slowDisk();
    subject.propose("x");
    subject.matchAll(B, C);
    assertEquals(2, subject.status().commitIndex());
    long ticket = subject.read();
    subject.echo(B);
    assertEquals(1, subject.status().appliedIndex());
    assertNull(subject.outcome(ticket));
    subject.settle();
    assertEquals(new Outcome.ReadAt(2), subject.outcome(ticket));
  }

  /** 6.4: one round confirms all reads that arrived before it. */
  @Test
  void readsShareARound() {
    Subject subject = serving();
    long first = subject.read();
    long second = subject.read();
    long third = subject.read();
    assertEquals(1, subject.sent(B, Message.Heartbeat.class).size(), "the others wait");
    subject.echo(B);
    assertEquals(new Outcome.ReadAt(1), subject.outcome(first));
    assertNull(subject.outcome(second));
    assertEquals(2, subject.sent(B, Message.Heartbeat.class).size());
    subject.echo(B);
    assertEquals(new Outcome.ReadAt(1), subject.outcome(second));
    assertEquals(new Outcome.ReadAt(1), subject.outcome(third));
  }

  /** Its answers may be older than the read. */
  @Test
  void aReadDoesNotJoinTheRoundInFlight() {
    Subject subject = serving();
    subject.read();
    long older = round(subject);
    long late = subject.read();
    subject.receive(B, reply(1, older));
    subject.receive(C, reply(1, older));
    subject.receive(B, reply(1, older));
    assertNull(subject.outcome(late));
    subject.receive(B, reply(1, older + 1));
    assertEquals(new Outcome.ReadAt(1), subject.outcome(late));
  }

  @Test
  void aRoundWithoutReadsDoesNotDelayAReader() {
    Subject leader = serving();
    leader.pass(100);
    long heartbeat = round(leader);
    long ticket = leader.read();
    assertEquals(heartbeat + 1, round(leader));
    leader.echo(B);
    assertEquals(new Outcome.ReadAt(1), leader.outcome(ticket));

    Subject follower = following();
    follower.pass(100);
    long idle = follower.lastSent(B, Message.ReadIndex.class).readId();
    follower.read();
    assertEquals(idle + 1, follower.lastSent(B, Message.ReadIndex.class).readId());
    follower.read();
    assertEquals(idle + 1, follower.lastSent(B, Message.ReadIndex.class).readId());
  }

  /** Repeated answers count once, and answers to earlier rounds do not count. */
  @Test
  void aRoundNeedsItsOwnAnswers() {
    Subject subject = Subject.leader(5, 1);
    subject.matchAll(B, C);
    subject.pass(10);
    subject.echo(B, C);
    subject.takeSent();
    long ticket = subject.read();
    long round = round(subject);
    subject.receive(B, reply(1, round));
    subject.receive(B, reply(1, round));
    subject.receive(C, reply(1, round - 1));
    assertNull(subject.outcome(ticket));
    subject.receive(C, reply(1, round));
    assertEquals(new Outcome.ReadAt(1), subject.outcome(ticket));
  }

  /** They have the round of the message. */
  @Test
  void answersToAppendMessagesConfirmARound() {
    Subject subject = serving();
    long ticket = subject.read();
    subject.receive(B, new Message.Appended(1, 1, round(subject)));
    assertEquals(new Outcome.ReadAt(1), subject.outcome(ticket));
  }

  /** The same node may lead again, and count its rounds from the start. */
  @Test
  void anAnswerToAnEarlierTermCarriesNoRound() {
    Subject follower = Subject.of(3, 5, 1);
    follower.receive(B, new Message.Heartbeat(3, 0, 99));
    assertEquals(reply(5, 0), follower.lastSent(B, Message.HeartbeatReply.class));
    follower.receive(B, new Message.Append(3, EntryId.NONE, List.of(), 0, 99));
    assertEquals(0, follower.lastSent(B, Message.AppendRejected.class).round());
  }

  /** A lost heartbeat of a round is repeated by the next one. */
  @Test
  void aLostRoundIsRepeated() {
    Subject subject = serving();
    subject.read();
    long round = round(subject);
    subject.takeSent();
    subject.pass(100);
    assertEquals(round, round(subject));
  }

  /** 6.4: in a cluster of one the leader is a majority. */
  @Test
  void aLoneVoterServesAtOnce() {
    Subject subject = Subject.of(1, 0);
    subject.tick();
    assertEquals(new Outcome.ReadAt(1), subject.outcome(subject.read()));
  }

  /** 6.4: it may not know that it was replaced. */
  @Test
  void aReplacedLeaderAnswersNoRead() {
    Subject subject = serving();
    long ticket = subject.read();
    long waiting = subject.read();
    subject.receive(B, reply(2, 0));
    assertEquals(RoleName.FOLLOWER, subject.role());
    assertEquals(new Outcome.NotLeader(null), subject.outcome(ticket));
    assertEquals(new Outcome.NotLeader(null), subject.outcome(waiting));
  }

  /** Another leader may have been elected during the pause. */
  @Test
  void afterAPauseAReadNeedsANewRound() {
    Subject subject = serving();
    subject.pause(5_000);
    long ticket = subject.read();
    assertNull(subject.outcome(ticket));
    subject.receive(C, append(2, id(1, 1), 1, entry(2, 2)));
    assertEquals(new Outcome.NotLeader(null), subject.outcome(ticket));
    assertEquals(C, subject.status().leader());
  }

  @Test
  void aConfirmedReadIsServedAfterTheLeaderSteppedDown() {
    Subject subject = serving().slowDisk();
    subject.propose("x");
    subject.matchAll(B, C);
    long ticket = subject.read();
    subject.echo(B);
    subject.receive(B, reply(2, 0));
    assertNull(subject.outcome(ticket));
    subject.settle();
    assertEquals(new Outcome.ReadAt(2), subject.outcome(ticket));
  }

  /** 6.4: it serves the read from its own state. */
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

  /** It serves the reads that arrived before its request, and no others. */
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

  /** The leader and the follower are a majority, and both are in the term. */
  @Test
  void withThreeVotersTheLeaderRepliesToAFollowerWithoutARound() {
    Subject subject = serving();
    subject.receive(B, new Message.ReadIndex(1, 3, 8));
    assertEquals(
        new Message.ReadIndexReply(1, 3, 8, 1, 1, subject.status().clusterTimeMillis()),
        subject.lastSent(B, Message.ReadIndexReply.class));
    assertTrue(subject.nothingSent(Message.Heartbeat.class));
  }

  /** Otherwise the follower's reads would wait for the next heartbeat. */
  @Test
  void aReplyWithoutARoundComesWithTheCommitIndex() {
    Subject subject = serving();
    subject.propose("x");
    subject.propose("y");
    subject.receive(B, new Message.Appended(1, 2, 0));
    assertTrue(subject.nothingSent(Message.Committed.class));
    subject.receive(B, new Message.ReadIndex(1, 3, 8));
    assertEquals(2, subject.lastSent(B, Message.ReadIndexReply.class).index());
    assertEquals(new Message.Committed(1, 2), subject.lastSent(B, Message.Committed.class));
  }

  @Test
  void aRequestOfAFollowerWaitsForTheFirstCommitOfTheTerm() {
    Subject subject = Subject.leader(3, 3, 1, 2);
    subject.receive(B, new Message.ReadIndex(3, 3, 8));
    assertTrue(subject.nothingSent(Message.ReadIndexReply.class));
    subject.matchAll(B);
    subject.echo(B);
    assertEquals(3, subject.lastSent(B, Message.ReadIndexReply.class).index());
  }

  /** It does not show that the follower is in the leader's term. */
  @Test
  void aRequestOfAnEarlierTermIsRefused() {
    Subject subject = Subject.leader(3, 3, 1, 2);
    subject.matchAll(B, C);
    subject.receive(B, new Message.ReadIndex(2, 3, 8));
    assertTrue(subject.nothingSent(Message.ReadIndexReply.class));
    assertEquals(
        new Message.ReadIndexRefused(3, 3, 8), subject.lastSent(B, Message.ReadIndexRefused.class));
  }

  /** The follower may have sent the request before the leader's read arrived. */
  @Test
  void aRequestOfAFollowerDoesNotConfirmAReadOfTheLeader() {
    Subject subject = serving();
    long ticket = subject.read();
    subject.receive(B, new Message.ReadIndex(1, 3, 8));
    assertNull(subject.outcome(ticket));
  }

  /** 6.4: the round starts after the request has arrived. */
  @Test
  void withFiveVotersTheLeaderRepliesToAFollowerAfterARound() {
    Subject subject = serving(5);
    subject.read();
    long older = round(subject);
    subject.receive(B, new Message.ReadIndex(1, 3, 8));
    subject.receive(B, reply(1, older));
    subject.receive(C, reply(1, older));
    assertTrue(subject.nothingSent(Message.ReadIndexReply.class));
    subject.echo(B, C);
    assertEquals(
        new Message.ReadIndexReply(1, 3, 8, 1, 1, subject.status().clusterTimeMillis()),
        subject.lastSent(B, Message.ReadIndexReply.class));
  }

  @Test
  void aLeaderThatStepsDownRefusesRequests() {
    Subject subject = serving(5);
    subject.receive(B, new Message.ReadIndex(1, 3, 8));
    subject.receive(C, reply(2, 0));
    assertEquals(
        new Message.ReadIndexRefused(2, 3, 8), subject.lastSent(B, Message.ReadIndexRefused.class));
  }

  /** Further reads are refused. */
  @Test
  void openReadsAreLimited() {
    Subject leader = serving();
    Subject follower = following();
    for (int i = 0; i < 8; i++) {
      assertNull(leader.outcome(leader.read()));
      assertNull(follower.outcome(follower.read()));
    }
    assertEquals(new Outcome.Overloaded(), leader.outcome(leader.read()));
    assertEquals(new Outcome.Overloaded(), follower.outcome(follower.read()));
  }

  /** It sends one per heartbeat interval. */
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
  void theStalenessOfALeaderCountsFromItsRound() {
    Subject subject = serving();
    subject.pass(200);
    long round = round(subject);
    subject.takeSent();
    subject.pass(100);
    assertEquals(round, round(subject), "still the same round");
    long time = subject.status().clusterTimeMillis();
    long before = subject.status().readRounds();
    long confirmedBefore = subject.status().confirmedAtNanos();
    subject.echo(B);
    assertTrue(subject.status().confirmedAtNanos() > confirmedBefore);
    assertTrue(subject.status().confirmedAtNanos() <= subject.nanos() - 100_000_000L);
    long passed = (subject.nanos() - subject.status().confirmedAtNanos()) / 1_000_000;
    assertEquals(time - passed, subject.status().confirmedClusterTimeMillis());
    assertEquals(before + 1, subject.status().readRounds());
    assertEquals(A, subject.status().leader());
  }
}
