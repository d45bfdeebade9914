package io.lockstep.raft.paper;

import static io.lockstep.raft.paper.Subject.A;
import static io.lockstep.raft.paper.Subject.B;
import static io.lockstep.raft.paper.Subject.C;
import static io.lockstep.raft.paper.Subject.append;
import static io.lockstep.raft.paper.Subject.entry;
import static io.lockstep.raft.paper.Subject.id;
import static io.lockstep.raft.paper.Subject.membership;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.Input;
import io.lockstep.raft.Membership;
import io.lockstep.raft.MembershipChange;
import io.lockstep.raft.Message;
import io.lockstep.raft.RaftStatus.RoleName;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.script.Disk;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The voter's side of lease reads (Raft thesis 6.4.1, 4.2.3). */
class VoterLeasePaperTest {
  private static final Membership OFF = new Membership(List.of(A, B, C));
  private static final EntryId LAST = id(1, 2);

  /** A voter that has just received a message of B, with this lease in its log. */
  private static Subject follower(long leaseMillis) {
    Subject subject = Subject.fresh();
    subject.receive(B, append(1, EntryId.NONE, 0, entry(1, 1), on(2, leaseMillis)));
    subject.receive(B, new Message.Heartbeat(1, 2, 0));
    pastStart(subject);
    return subject;
  }

  private static Entry on(long index, long leaseMillis) {
    return membership(index, 1, OFF.withLease(leaseMillis));
  }

  /** Advances time, with messages from B, until the voter's wait after its start is over. */
  private static void pastStart(Subject subject) {
    for (int i = 0; i < 40; i++) {
      subject.pass(50);
      subject.receive(B, new Message.Heartbeat(1, 2, 0));
    }
    subject.takeSent();
  }

  private static boolean votes(Subject subject, boolean transfer) {
    long term = subject.status().term() + 1;
    subject.receive(C, new Message.Vote(term, LAST, transfer));
    return subject.sent(C, Message.VoteReply.class).stream().anyMatch(Message.VoteReply::granted);
  }

  private static boolean preVotes(Subject subject) {
    subject.receive(C, new Message.PreVote(subject.status().term() + 1, LAST));
    return subject.lastSent(C, Message.PreVoteReply.class).granted();
  }

  /** The other paper tests cover this rule without lease reads. */
  @Test
  void aVoterElectsNobodyWhileALeaseMayHold() {
    Subject subject = follower(500);
    subject.pause(499);
    assertFalse(preVotes(subject));
    assertFalse(votes(subject, false));
    assertEquals(1, subject.status().term(), "and the term stays the leader's");
    subject.pause(1);
    assertTrue(preVotes(subject));
    assertTrue(votes(subject, false));
  }

  @Test
  void aLeaseMayBeLongerThanTheVotersTimeouts() {
    Subject subject = follower(3_000);
    subject.pass(2_990);
    assertEquals(RoleName.FOLLOWER, subject.role(), "it votes for itself no earlier, either");
    assertTrue(subject.nothingSent(Message.PreVote.class));
    assertFalse(preVotes(subject));
    assertFalse(votes(subject, false));
    subject.pass(1_000);
    assertFalse(subject.nothingSent(Message.PreVote.class));
  }

  /** The voter's answer in the earlier term may have renewed the lease. */
  @Test
  void aLaterTermDoesNotEndTheLease() {
    Subject subject = follower(500);
    subject.receive(C, new Message.HeartbeatReply(7, 0));
    assertEquals(7, subject.status().term());
    assertFalse(preVotes(subject));
    assertFalse(votes(subject, false));
    subject.pause(500);
    assertTrue(votes(subject, false));
  }

  /** The leader may only be unreachable. */
  @Test
  void aHintThatTheLeaderHasEndedStartsNoElection() {
    Subject subject = follower(500);
    subject.step(new Input.PeerGone(B));
    subject.pass(400);
    assertTrue(subject.nothingSent(Message.PreVote.class));
    assertFalse(preVotes(subject));
  }

  /** The voter may have answered a leader just before its restart. */
  @Test
  void aRestartedVoterElectsNobodyForAMaximumElectionTimeout() {
    Subject subject = follower(500);
    subject.host.crash(0);
    subject.start();
    subject.pause(999);
    assertFalse(preVotes(subject));
    assertFalse(votes(subject, false));
    subject.pause(1);
    assertTrue(votes(subject, false));
  }

  @Test
  void aRestartedVoterElectsNobodyForALongerLease() {
    Subject subject = follower(3_000);
    subject.host.crash(0);
    subject.start();
    subject.pass(2_990);
    assertTrue(subject.nothingSent(Message.PreVote.class));
    assertFalse(votes(subject, false));
  }

  /** The voter may have answered a leader that has since been removed. */
  @Test
  void aRestartedLoneVoterWaitsToo() {
    Subject subject = Subject.of(1, 0);
    subject.tick();
    subject.change(new MembershipChange.LeaseReads(true));
    subject.host.crash(0);
    subject.start();
    subject.pass(990);
    assertEquals(RoleName.FOLLOWER, subject.role());
    subject.pass(20);
    assertEquals(RoleName.LEADER, subject.role());
  }

  /** 3.10: the leader has given up its lease. */
  @Test
  void aTransferOfLeadershipDoesNotWait() {
    assertTrue(votes(follower(500), true));
    Subject target = follower(500);
    target.receive(B, new Message.TimeoutNow(1));
    assertEquals(RoleName.CANDIDATE, target.role());
  }

  /** The voter's answer to the message with the lease entry already renews the lease. */
  @Test
  void theLeaseCountsOnceItsEntryIsAppended() {
    Subject subject = follower(0);
    subject.receive(B, append(1, LAST, 2, on(3, 800)));
    subject.pause(799);
    assertFalse(preVotes(subject));
  }

  /** A leader that lacks the entry that ends the lease may still hold the lease. */
  @Test
  void aLeaseCountsUntilItsEndIsCommitted() {
    Subject subject = follower(800);
    subject.receive(B, append(1, LAST, 2, on(3, 0)));
    subject.pause(799);
    assertFalse(votes(subject, false));

    Subject committed = follower(800);
    committed.receive(B, append(1, LAST, 3, on(3, 0)));
    committed.step(new Input.PeerGone(B));
    assertTrue(preVotesAfter(committed, id(1, 3)));
  }

  private static boolean preVotesAfter(Subject subject, EntryId last) {
    subject.receive(C, new Message.PreVote(subject.status().term() + 1, last));
    return subject.lastSent(C, Message.PreVoteReply.class).granted();
  }

  @Test
  void theLeaseCountsAfterASnapshot() {
    Subject subject = follower(0);
    SnapshotMeta meta = new SnapshotMeta(id(1, 9), 9, OFF.withLease(800));
    subject.host.disk().receive(new Disk.Stored(meta, entriesTo(9)));
    subject.step(new Input.SnapshotReceived(B, 1, meta));
    assertEquals(800, subject.membership().leaseMillis());
    subject.pause(799);
    assertFalse(preVotesAfter(subject, id(1, 9)));
  }

  private static List<Entry> entriesTo(long last) {
    return Subject.entries(1, LongStream.generate(() -> 1).limit(last).toArray());
  }
}
