package io.lockstep.raft.paper;

import static io.lockstep.raft.paper.Subject.A;
import static io.lockstep.raft.paper.Subject.B;
import static io.lockstep.raft.paper.Subject.C;
import static io.lockstep.raft.paper.Subject.D;
import static io.lockstep.raft.paper.Subject.E;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.ChangeOutcome;
import io.lockstep.raft.ChangeRefusal;
import io.lockstep.raft.Input;
import io.lockstep.raft.Membership;
import io.lockstep.raft.MembershipChange;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.RaftStatus.RoleName;
import io.lockstep.raft.TransferCause;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The leader's side of lease reads: Raft thesis 6.4.1. */
class LeaseReadPaperTest {
  /** The part of a lease of 500 ms that the leader uses. */
  private static final long LEASE_MILLIS = 450;

  /** A leader that has just switched lease reads on. All members have its log. */
  private static Subject switchedOn(int voters) {
    Subject subject = Subject.leader(voters, 1);
    NodeId[] others = subject.others().toArray(NodeId[]::new);
    subject.matchAll(others);
    subject.change(new MembershipChange.LeaseReads(true));
    subject.matchAll(others);
    subject.takeSent();
    return subject;
  }

  /** A leader with lease reads switched on and a lease that has just begun. */
  private static Subject leasing() {
    Subject subject = switchedOn(3);
    round(subject);
    subject.echo(B);
    subject.takeSent();
    return subject;
  }

  /** Passes time until the leader starts a round of heartbeats. */
  private static void round(Subject subject) {
    subject.takeSent();
    while (subject.nothingSent(Message.Heartbeat.class)) {
      subject.pass(10);
    }
  }

  private static boolean serves(Subject subject) {
    long before = subject.status().leaseReads();
    long ticket = subject.read();
    boolean served = subject.outcome(ticket) != null;
    assertEquals(served ? 1 : 0, subject.status().leaseReads() - before, "it is counted");
    return served;
  }

  @Test
  void leaseReadsAreOffUnlessTheClusterSwitchedThemOn() {
    Subject subject = Subject.leader(3, 1);
    subject.matchAll(B, C);
    round(subject);
    subject.echo(B, C);
    assertEquals(0, subject.membership().leaseMillis());
    assertTrue(!serves(subject));
  }

  @Test
  void theLeaseIsTheMinimumElectionTimeoutOfTheLeaderThatSwitchesItOn() {
    Subject subject = Subject.leader(3, 1);
    subject.matchAll(B, C);
    long ticket = subject.change(new MembershipChange.LeaseReads(true));
    assertNull(subject.changed(ticket));
    subject.matchAll(B);
    Membership on = new Membership(List.of(A, B, C)).withLease(500);
    assertEquals(new ChangeOutcome.Done(2, on), subject.changed(ticket));
    assertEquals(on, subject.membership());
  }

  @Test
  void switchingOnAgainChangesNothing() {
    Subject subject = leasing();
    long last = subject.status().lastLog().index();
    long ticket = subject.change(new MembershipChange.LeaseReads(true));
    assertEquals(new ChangeOutcome.Done(last, subject.membership()), subject.changed(ticket));
    assertEquals(last, subject.status().lastLog().index());
    assertTrue(serves(subject));
  }

  @Test
  void oneChangeAtATimeAndNoneBeforeTheFirstCommit() {
    Subject subject = Subject.leader(3, 1);
    long early = subject.change(new MembershipChange.LeaseReads(true));
    assertEquals(new ChangeRefusal.LeaderTooNew(), subject.refusal(early));
    subject.matchAll(B);
    subject.change(new MembershipChange.LeaseReads(true));
    long second = subject.change(new MembershipChange.LeaseReads(false));
    assertEquals(new ChangeRefusal.InFlight(2), subject.refusal(second));
  }

  /** 6.4.1: the read index requests of followers need no round either. */
  @Test
  void withALeaseReadsNeedNoRound() {
    Subject subject = leasing();
    long ticket = subject.read();
    assertEquals(new Outcome.ReadAt(2), subject.outcome(ticket));
    subject.receive(C, new Message.ReadIndex(1, 7, 9));
    assertEquals(
        new Message.ReadIndexReply(1, 7, 9, 2, 2, subject.status().clusterTimeMillis()),
        subject.lastSent(C, Message.ReadIndexReply.class));
    assertTrue(subject.nothingSent(Message.Heartbeat.class));
    assertEquals(2, subject.status().leaseReads());
  }

  /** A lease read waits for its index like any other read. */
  @Test
  void aReadWaitsUntilItsIndexIsApplied() {
    Subject subject = leasing().slowDisk();
    subject.propose("x");
    subject.matchAll(B, C);
    long ticket = subject.read();
    assertNull(subject.outcome(ticket));
    subject.settle();
    assertEquals(new Outcome.ReadAt(3), subject.outcome(ticket));
  }

  /** 6.4.1: the lease is also shortened by an allowance for clock drift. */
  @Test
  void theLeaseCountsFromWhenTheRoundWasSent() {
    Subject subject = switchedOn(3);
    round(subject);
    subject.pause(LEASE_MILLIS - 50);
    subject.echo(B);
    assertTrue(serves(subject));
    subject.pause(49);
    assertTrue(serves(subject));
    subject.pause(1);
    assertTrue(!serves(subject));
  }

  @Test
  void aLeaseMayEndDuringAPause() {
    Subject subject = leasing();
    subject.pause(5_000);
    assertTrue(!serves(subject));
    subject.receive(C, new Message.HeartbeatReply(1, 1));
    assertTrue(!serves(subject), "an answer to a round of before the pause");
  }

  @Test
  void heartbeatsRenewTheLease() {
    Subject subject = leasing();
    for (int i = 0; i < 20; i++) {
      round(subject);
      subject.echo(C);
      assertTrue(serves(subject));
    }
  }

  /** A late answer renews the lease only from the time when its round was sent. */
  @Test
  void aLeaseNeedsAnswersOfAMajority() {
    Subject subject = switchedOn(5);
    round(subject);
    subject.echo(B);
    assertTrue(!serves(subject));
    subject.echo(C);
    assertTrue(serves(subject));
  }

  /** Until its log has the lease entry, a voter may elect another leader. */
  @Test
  void aVoterCountsOnceItsLogHasTheLease() {
    Subject subject = Subject.leader(3, 1);
    subject.matchAll(B, C);
    subject.change(new MembershipChange.LeaseReads(true));
    subject.matchAll(C);
    round(subject);
    subject.echo(B);
    assertTrue(!serves(subject), "B has not said that it has the entry");
    subject.matchAll(B);
    round(subject);
    subject.echo(B);
    assertTrue(serves(subject));
  }

  /** Until then, the voter's log may contain another membership after the matching entries. */
  @Test
  void aVoterCountsOnceItsLogReachesThisTerm() {
    Subject subject = leasing();
    subject.receive(C, new Message.HeartbeatReply(2, 0));
    assertEquals(RoleName.FOLLOWER, subject.role());
    subject.pass(1_000);
    subject.elect();
    round(subject);
    subject.receive(B, new Message.Appended(3, 2, 0));
    subject.echo(B, C);
    assertTrue(!serves(subject));
    subject.matchAll(B);
    round(subject);
    subject.echo(B);
    assertTrue(serves(subject));
  }

  /** Voters count once they have the new membership. */
  @Test
  void afterAMembershipChangeTheLeaseMustBeRenewed() {
    Subject subject = leasing();
    subject.change(new MembershipChange.AddLearner(Subject.contact(D), true, null));
    round(subject);
    subject.echo(B, C);
    assertTrue(!serves(subject));
    subject.matchAll(B);
    round(subject);
    subject.echo(B);
    assertTrue(serves(subject));
  }

  /** 4.3: like any other agreement, a lease needs the old and the new majority. */
  @Test
  void inJointConsensusALeaseNeedsBothMajorities() {
    Subject subject = switchedOn(5);
    subject.change(new MembershipChange.Remove(E));
    assertTrue(subject.membership().joint());
    round(subject);
    subject.receive(B, new Message.Appended(1, 3, 0));
    subject.receive(E, new Message.Appended(1, 3, 0));
    subject.echo(B, E);
    assertTrue(!serves(subject), "of the new set only A and B");
  }

  @Test
  void theLeaseEndsWhenLeaseReadsAreSwitchedOff() {
    Subject subject = leasing();
    long ticket = subject.change(new MembershipChange.LeaseReads(false));
    assertTrue(!serves(subject), "at once, though it is not committed");
    subject.matchAll(B);
    assertEquals(
        new ChangeOutcome.Done(3, new Membership(List.of(A, B, C))), subject.changed(ticket));
    round(subject);
    subject.echo(B, C);
    assertTrue(!serves(subject));
  }

  /** 6.4.1, 3.10: voters elect the target although the lease has not ended. */
  @Test
  void theLeaseEndsBeforeATransferOfLeadership() {
    Subject subject = leasing();
    assertTrue(serves(subject));
    subject.step(new Input.TransferLeadership(B, TransferCause.REQUESTED));
    assertEquals(new Message.TimeoutNow(1), subject.lastSent(B, Message.TimeoutNow.class));
    assertTrue(!serves(subject));
  }

  /** TimeoutNow may be delivered later. */
  @Test
  void afterAFailedTransferTheLeaderHasNoLease() {
    Subject subject = leasing();
    subject.step(new Input.TransferLeadership(B, TransferCause.REQUESTED));
    for (int i = 0; i < 20; i++) {
      round(subject);
      subject.echo(B, C);
    }
    subject.propose("x");
    assertEquals(3, subject.status().lastLog().index(), "it leads again");
    assertTrue(!serves(subject));
  }

  /** 6.4, step 1. */
  @Test
  void noReadBeforeTheFirstCommitOfTheTerm() {
    Subject subject = leasing();
    subject.receive(C, new Message.HeartbeatReply(2, 0));
    subject.pass(1_000);
    subject.elect();
    long ticket = subject.read();
    round(subject);
    subject.echo(B, C);
    assertNull(subject.outcome(ticket));
  }

  /** A single voter needs no answers to renew its lease. */
  @Test
  void aLoneVoterServesByItsOwnLease() {
    Subject subject = Subject.of(1, 0);
    subject.tick();
    subject.change(new MembershipChange.LeaseReads(true));
    subject.pass(200);
    assertTrue(serves(subject));
  }
}
