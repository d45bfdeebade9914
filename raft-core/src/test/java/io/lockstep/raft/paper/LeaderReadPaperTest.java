package io.lockstep.raft.paper;

import static io.lockstep.raft.paper.Subject.A;
import static io.lockstep.raft.paper.Subject.B;
import static io.lockstep.raft.paper.Subject.C;
import static io.lockstep.raft.paper.Subject.append;
import static io.lockstep.raft.paper.Subject.entry;
import static io.lockstep.raft.paper.Subject.id;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.Message;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.RaftStatus.RoleName;
import org.junit.jupiter.api.Test;

/** The leader's side of linearizable reads: Raft thesis 6.4, with numbered rounds. */
class LeaderReadPaperTest {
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

  private static long round(Subject subject) {
    return subject.lastSent(B, Message.Heartbeat.class).round();
  }

  private static Message.HeartbeatReply reply(long term, long round) {
    return new Message.HeartbeatReply(term, round);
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

  /** 6.4, steps 2 and 3: the read index is the commit index at the start of the round. */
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

  /** The answers to that round may have been sent before the read arrived. */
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

  /** These answers carry the round number of the append message. */
  @Test
  void answersToAppendMessagesConfirmARound() {
    Subject subject = serving();
    long ticket = subject.read();
    subject.receive(B, new Message.Appended(1, 1, round(subject)));
    assertEquals(new Outcome.ReadAt(1), subject.outcome(ticket));
  }

  /** If a round's heartbeat is lost, the next heartbeat repeats the round. */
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

  /** 6.4: the leader may not know that it was replaced. */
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

  /** The leader and the follower form a majority, and both are in the leader's term. */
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

  /** Such a request does not prove that the follower is in the leader's term. */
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

  /** Reads beyond the limit are refused. */
  @Test
  void openReadsAreLimited() {
    Subject leader = serving();
    for (int i = 0; i < 8; i++) {
      assertNull(leader.outcome(leader.read()));
    }
    assertEquals(new Outcome.Overloaded(), leader.outcome(leader.read()));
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

  @Test
  void aLaterReadGetsARoundBesideTheOneInFlight() {
    Subject subject = serving();
    long early = subject.read();
    long first = round(subject);
    subject.pass(10);
    long middle = subject.read();
    subject.pass(10);
    long late = subject.read();
    assertEquals(first + 2, round(subject));
    subject.receive(B, reply(1, first + 1));
    assertEquals(new Outcome.ReadAt(1), subject.outcome(early));
    assertEquals(new Outcome.ReadAt(1), subject.outcome(middle));
    assertNull(subject.outcome(late));
    subject.receive(B, reply(1, first + 2));
    assertEquals(new Outcome.ReadAt(1), subject.outcome(late));
  }

  @Test
  void aNewTermFailsTheReadsOfAllRoundsInFlight() {
    Subject subject = serving();
    long early = subject.read();
    subject.pass(10);
    long late = subject.read();
    subject.receive(B, new Message.Heartbeat(2, 0, 0));
    assertEquals(new Outcome.NotLeader(null), subject.outcome(early));
    assertEquals(new Outcome.NotLeader(null), subject.outcome(late));
  }
}
