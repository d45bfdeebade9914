package io.lockstep.raft.paper;

import static io.lockstep.raft.paper.Subject.B;
import static io.lockstep.raft.paper.Subject.C;
import static io.lockstep.raft.paper.Subject.append;
import static io.lockstep.raft.paper.Subject.id;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.HardState;
import io.lockstep.raft.Input;
import io.lockstep.raft.Message;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.RaftStatus.RoleName;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.core.RaftCore;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Cluster time (compare thesis 6.3), pauses and stalled disks. */
class TimePaperTest {
  /** A node with one entry, which has this cluster time. */
  private static Subject of(long stampMillis) {
    Subject subject = new Subject(3, Subject.OPTIONS, RaftCore::new);
    Entry entry = new Entry(1, 1, stampMillis, EntryKind.COMMAND, Bytes.EMPTY);
    subject.host.disk().preset(new HardState(1, null), List.of(entry));
    subject.start();
    return subject;
  }

  private static Subject leader(long stampMillis) {
    Subject subject = of(stampMillis);
    subject.elect();
    subject.matchAll(B, C);
    return subject;
  }

  /** A leader with a lease that expires at this cluster time. */
  private static Subject due(long stampMillis, long dueMillis) {
    Subject subject = of(stampMillis);
    subject.host.nextDue(dueMillis);
    subject.elect();
    subject.matchAll(B, C);
    return subject;
  }

  private static long lastStamp(Subject subject) {
    return subject.host.disk().entries().getLast().clusterTimeMillis();
  }

  /** Passes time while a majority answers. */
  private static void passWithAnswers(Subject subject, long millis) {
    for (long passed = 0; passed < millis; passed += 100) {
      subject.pass(100);
      subject.receive(B, new Message.HeartbeatReply(subject.status().term(), 0));
      subject.matchAll(B);
    }
  }

  /** The time without a leader does not count. */
  @Test
  void aNewLeaderContinuesFromTheLastEntry() {
    Subject subject = of(70_000);
    subject.pass(400);
    subject.elect();
    assertEquals(70_000, lastStamp(subject));
  }

  @Test
  void clusterTimeAdvancesWithTheLeadersClock() {
    Subject subject = leader(70_000);
    passWithAnswers(subject, 1_300);
    subject.propose("x");
    assertEquals(71_300, lastStamp(subject));
    assertEquals(71_300, subject.status().clusterTimeMillis());
  }

  /** A new leader cannot renew a lease before it has committed and applied an entry of its term. */
  @Test
  void noTimePassesBeforeANewLeaderCanServe() {
    Subject subject = of(70_000);
    subject.elect();
    subject.pass(300);
    subject.propose("x");
    assertEquals(70_000, lastStamp(subject));
    subject.matchAll(B, C);
    passWithAnswers(subject, 100);
    subject.propose("y");
    assertEquals(70_100, lastStamp(subject));
  }

  /** Holders cannot renew their leases during the pause. */
  @Test
  void aPauseOfTheLeaderCountsAsOneHeartbeat() {
    Subject subject = leader(70_000);
    subject.pause(60_000);
    subject.propose("x");
    assertEquals(70_100, lastStamp(subject));
    passWithAnswers(subject, 100);
    subject.propose("y");
    assertEquals(70_200, lastStamp(subject));
  }

  /** Holders cannot renew their leases then, for example because disks are full. */
  @Test
  void timeStandsStillWhileNothingIsCommitted() {
    Subject subject = leader(70_000);
    subject.propose("x");
    for (int i = 0; i < 600; i++) {
      subject.pass(100);
      subject.receive(B, new Message.HeartbeatReply(subject.status().term(), 0));
    }
    assertEquals(RoleName.LEADER, subject.role());
    assertEquals(71_000, subject.status().clusterTimeMillis());
    subject.matchAll(B);
    passWithAnswers(subject, 100);
    subject.propose("y");
    assertEquals(71_100, lastStamp(subject));
  }

  @Test
  void timeStandsStillWhileTheDiskOfALoneVoterIsStalled() {
    Subject subject = Subject.of(1, 0);
    subject.tick();
    subject.slowDisk();
    subject.propose("x");
    subject.pass(60_000);
    assertEquals(1_000, subject.status().clusterTimeMillis());
    subject.settle();
    subject.pass(100);
    assertEquals(1_100, subject.status().clusterTimeMillis());
  }

  @Test
  void aFollowerHasTheClusterTimeOfItsLog() {
    Subject subject = leader(70_000);
    passWithAnswers(subject, 500);
    subject.receive(
        C, append(3, id(2, 2), 2, new Entry(3, 3, 90_000, EntryKind.COMMAND, Bytes.utf8("later"))));
    assertEquals(90_000, subject.status().clusterTimeMillis());
    subject.elect();
    assertEquals(90_000, lastStamp(subject));
  }

  /** The leader appends at least one entry per interval. */
  @Test
  void anIdleLeaderAppendsEntriesWhileALeaseCanExpire() {
    Subject subject = due(70_000, 500_000);
    passWithAnswers(subject, 1_000);
    assertEquals(3, subject.status().lastLog().index());
    assertEquals(EntryKind.EMPTY, subject.host.disk().entries().getLast().kind());
    assertEquals(71_000, lastStamp(subject));
    passWithAnswers(subject, 3_000);
    assertEquals(6, subject.status().lastLog().index());
  }

  /** No entries are needed while nothing can expire. */
  @Test
  void aQuietClusterWritesNothing() {
    Subject subject = leader(70_000);
    passWithAnswers(subject, 10_000);
    assertEquals(2, subject.status().lastLog().index());
  }

  /** The leader appends one entry, strictly after the due time. */
  @Test
  void anEntryIsAppendedToLetALeaseExpire() {
    Subject subject = due(70_000, 70_500);
    subject.pass(500);
    assertEquals(2, subject.status().lastLog().index(), "due means later than its time");
    subject.pass(10);
    assertEquals(3, subject.status().lastLog().index());
    assertEquals(70_510, lastStamp(subject));
    subject.pass(100);
    assertEquals(3, subject.status().lastLog().index(), "one is on its way");
  }

  @Test
  void overdueStateMachineGetsOneEmptyEntryAtATime() {
    Subject subject = due(70_000, Input.Applied.OVERDUE);
    subject.pass(100);
    assertEquals(3, subject.status().lastLog().index());
    subject.matchAll(B);
    subject.pass(100);
    assertEquals(4, subject.status().lastLog().index());
    assertEquals(EntryKind.EMPTY, subject.host.disk().entries().getLast().kind());
    subject.host.nextDue(Long.MAX_VALUE);
    subject.matchAll(B);
    subject.pass(100);
    assertEquals(4, subject.status().lastLog().index());
  }

  @Test
  void anotherEntryAfterTheDueTimeIsEnough() {
    Subject subject = due(70_000, 70_500);
    subject.pass(500);
    subject.propose("x");
    subject.pause(10);
    subject.propose("y");
    subject.pass(100);
    assertEquals(4, subject.status().lastLog().index());
  }

  /** Messages from the leader may have queued up during the pause. */
  @Test
  void aFollowerWaitsAfterAPause() {
    Subject subject = Subject.fresh();
    subject.receive(B, new Message.Heartbeat(1, 0, 0));
    subject.pause(60_000);
    subject.tick();
    subject.pass(490);
    assertEquals(RoleName.FOLLOWER, subject.role());
    assertEquals(B, subject.status().leader());
    subject.pass(600);
    assertEquals(RoleName.PRE_CANDIDATE, subject.role());
  }

  /** The leader may have been replaced during the pause. */
  @Test
  void aLeaderWaitsForAnswersAfterAPause() {
    Subject subject = leader(0);
    subject.pause(60_000);
    subject.tick();
    assertEquals(RoleName.LEADER, subject.role());
    passWithAnswers(subject, 1_000);
    assertEquals(RoleName.LEADER, subject.role());
  }

  /** 6.2: the leader waits for answers no longer than a minimum election timeout. */
  @Test
  void aLeaderWithoutAnswersAfterAPauseStepsDown() {
    Subject subject = leader(0);
    subject.pause(60_000);
    subject.pass(480);
    assertEquals(RoleName.LEADER, subject.role());
    subject.pass(40);
    assertEquals(RoleName.FOLLOWER, subject.role());
  }

  @Test
  void aLeaderStepsDownAfterTwoPausesWithoutAnswers() {
    Subject subject = leader(0);
    subject.pause(1_100);
    subject.tick();
    subject.pause(1_100);
    subject.tick();
    assertEquals(RoleName.FOLLOWER, subject.role());
  }

  /** The leader steps down although the followers can commit without its disk. */
  @Test
  void aLeaderWithAStalledDiskStepsDown() {
    Subject subject = leader(0);
    subject.slowDisk();
    long ticket = subject.propose("x");
    subject.receive(B, new Message.Appended(2, 3, 0));
    subject.receive(C, new Message.Appended(2, 3, 0));
    assertEquals(new Outcome.Committed(3), subject.outcome(ticket));
    passWithAnswers(subject, 300);
    subject.matchAll(C);
    passWithAnswers(subject, 700);
    assertEquals(RoleName.LEADER, subject.role());
    subject.pass(20);
    assertEquals(RoleName.FOLLOWER, subject.role());
  }

  /** No other member could lead. */
  @Test
  void aLoneVoterWithAStalledDiskStaysLeader() {
    Subject subject = Subject.of(1, 0);
    subject.tick();
    subject.slowDisk();
    long ticket = subject.propose("x");
    subject.pass(5_000);
    assertEquals(RoleName.LEADER, subject.role());
    assertNull(subject.outcome(ticket));
    subject.settle();
    assertEquals(new Outcome.Committed(2), subject.outcome(ticket));
    assertTrue(subject.status().isLeader());
  }
}
