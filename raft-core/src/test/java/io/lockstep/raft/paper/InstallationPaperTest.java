package io.lockstep.raft.paper;

import static io.lockstep.raft.paper.SmallSnapshots.following;
import static io.lockstep.raft.paper.SmallSnapshots.ofTermTwo;
import static io.lockstep.raft.paper.SmallSnapshots.started;
import static io.lockstep.raft.paper.Subject.B;
import static io.lockstep.raft.paper.Subject.C;
import static io.lockstep.raft.paper.Subject.append;
import static io.lockstep.raft.paper.Subject.count;
import static io.lockstep.raft.paper.Subject.entry;
import static io.lockstep.raft.paper.Subject.id;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.Effect;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.Input;
import io.lockstep.raft.Membership;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.RaftStatus.RoleName;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.script.Disk;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How a follower installs a snapshot of its leader: Raft thesis 5.3. */
class InstallationPaperTest {
  /** "The follower discards its entire log; it is all superseded by the snapshot." */
  @Test
  void aSnapshotBeyondTheLogReplacesIt() {
    Subject follower = following(4);
    List<Effect> effects = follower.receiveSnapshot(B, 2, id(2, 20));
    assertTrue(
        effects.contains(new Effect.RestoreSnapshot(Subject.snapshot(id(2, 20)).meta(), false)),
        effects.toString());
    assertEquals(id(2, 20), follower.status().lastLog());
    assertEquals(20, follower.status().commitIndex());
    assertEquals(20, follower.status().appliedIndex());
    assertEquals(20, follower.host.applied().size());
    assertEquals(List.of(), follower.host.disk().entries());
    assertEquals(20, follower.lastSent(B, Message.Appended.class).match());
  }

  /** "... may possibly have uncommitted entries that conflict with the snapshot." */
  @Test
  void aLogThatConflictsWithTheSnapshotIsReplaced() {
    Subject follower = started(1);
    follower.receive(B, append(2, EntryId.NONE, 2, ofTermTwo(1, 9)));
    follower.receiveSnapshot(C, 3, id(3, 6));
    assertEquals(id(3, 6), follower.status().lastLog());
    assertEquals(List.of(), follower.host.disk().entries());
  }

  /** "Entries following the snapshot are still valid and must be retained." */
  @Test
  void entriesAfterTheSnapshotAreKept() {
    Subject follower = started(1);
    follower.receive(B, append(2, EntryId.NONE, 2, ofTermTwo(1, 9)));
    follower.receiveSnapshot(B, 2, id(2, 6));
    assertEquals(id(2, 9), follower.status().lastLog());
    assertEquals(6, follower.status().appliedIndex());
    assertEquals(List.of(ofTermTwo(7, 9)), follower.host.disk().entries());
    assertEquals(9, follower.lastSent(B, Message.Appended.class).match());
    follower.receive(B, append(2, id(2, 9), 9));
    assertEquals(9, follower.status().appliedIndex());
  }

  @Test
  void anOldSnapshotIsNotInstalled() {
    Subject follower = following(10);
    assertEquals(List.of(), follower.receiveSnapshot(B, 2, id(2, 10)));
    assertEquals(10, follower.status().lastLog().index());
  }

  @Test
  void aSnapshotOfAnEarlierTermIsNotInstalled() {
    Subject follower = following(4);
    follower.receive(C, new Message.Heartbeat(3, 0, 0));
    assertEquals(List.of(), follower.receiveSnapshot(B, 2, id(2, 20)));
    assertEquals(C, follower.status().leader());
  }

  @Test
  void aSnapshotOfALaterTermRaisesTheTerm() {
    Subject follower = following(4);
    follower.receiveSnapshot(C, 5, id(2, 20));
    assertEquals(5, follower.status().term());
    assertEquals(C, follower.status().leader());
    assertEquals(20, follower.lastSent(C, Message.Appended.class).match());
  }

  /** This node may not know the leader yet (4.1). */
  @Test
  void aSnapshotIncludesTheMembership() {
    Subject follower = following(4);
    NodeId stranger = new NodeId("z");
    Membership other = new Membership(List.of(Subject.A, B, stranger));
    SnapshotMeta meta = new SnapshotMeta(id(2, 20), 20, other);
    follower.host.disk().receive(new Disk.Stored(meta, Subject.snapshot(id(2, 20)).state()));
    follower.step(new Input.SnapshotReceived(stranger, 5, meta));
    assertEquals(other, follower.status().membership());
    assertEquals(stranger, follower.status().leader());
    follower.host.crash(0);
    follower.start();
    assertEquals(other, follower.status().membership(), "and the next start knows it");
  }

  private static Subject installing() {
    Subject follower = following(4);
    follower.slowDisk();
    follower.receiveSnapshot(B, 2, id(2, 20));
    follower.takeSent();
    return follower;
  }

  @Test
  void nothingIsAcknowledgedBeforeTheStateIsRestored() {
    Subject follower = installing();
    follower.receive(B, new Message.Heartbeat(2, 4, 1));
    follower.receive(B, append(2, id(2, 20), 20, entry(21, 2)));
    assertEquals(1, follower.sent(B, Message.HeartbeatReply.class).size(), "it is still there");
    assertTrue(follower.nothingSent(Message.Appended.class));
    assertEquals(id(2, 4), follower.status().lastLog());
    follower.settle();
    assertEquals(20, follower.lastSent(B, Message.Appended.class).match());
  }

  @Test
  void itDoesNotCampaignBeforeTheStateIsRestored() {
    Subject follower = installing();
    follower.pass(3_000);
    follower.receive(B, new Message.TimeoutNow(2));
    assertEquals(RoleName.FOLLOWER, follower.role());
    assertTrue(follower.nothingSent(Message.PreVote.class));
    follower.settle();
    follower.pass(490);
    assertTrue(follower.nothingSent(Message.PreVote.class), "it restarts its election timeout");
    follower.timeOut();
  }

  @Test
  void duringAnInstallationVotesDependOnTheOldLog() {
    Subject follower = installing();
    follower.pass(1_000);
    follower.receive(C, new Message.Vote(3, id(2, 3), false));
    follower.settle();
    assertFalse(follower.lastSent(C, Message.VoteReply.class).granted());
  }

  @Test
  void aSecondSnapshotDuringAnInstallationIsIgnored() {
    Subject follower = installing();
    assertEquals(0, count(follower.step(received(30)), Effect.RestoreSnapshot.class));
    follower.settle();
    assertEquals(20, follower.status().appliedIndex());
  }

  private static Input received(long index) {
    return new Input.SnapshotReceived(B, 2, Subject.snapshot(id(2, index)).meta());
  }

  @Test
  void theSnapshotIsAcknowledgedToANewLeader() {
    Subject follower = installing();
    follower.receive(C, new Message.Heartbeat(3, 0, 0));
    follower.settle();
    assertEquals(20, follower.lastSent(C, Message.Appended.class).match());
  }

  @Test
  void readsAreServedFromTheRestoredState() {
    Subject follower = following(4);
    long ticket = follower.read();
    Message.ReadIndex ask = follower.lastSent(B, Message.ReadIndex.class);
    follower.receive(B, new Message.ReadIndexReply(2, ask.startNumber(), ask.readId(), 20, 20, 0));
    assertNull(follower.outcome(ticket));
    follower.receiveSnapshot(B, 2, id(2, 20));
    assertEquals(new Outcome.ReadAt(20), follower.outcome(ticket));
  }

  @Test
  void nothingIsAppliedBetweenTheInstallationAndTheRestore() {
    Subject follower = started(1);
    follower.receive(B, append(2, EntryId.NONE, 0, ofTermTwo(1, 9)));
    follower.slowDisk();
    follower.receiveSnapshot(B, 2, id(2, 6));
    List<Effect> effects = follower.receive(B, new Message.Heartbeat(2, 9, 0));
    assertEquals(0, count(effects, Effect.Apply.class));
    follower.settle();
    follower.receive(B, new Message.Heartbeat(2, 9, 0));
    follower.settle();
    assertEquals(9, follower.status().appliedIndex());
  }

  /** "If the follower crashes, it starts from the old state or the new one." */
  @Test
  void aCrashDuringAnInstallationLeavesTheOldStateOrTheNewOne() {
    Subject follower = installing();
    follower.host.crash(0);
    follower.start();
    assertEquals(id(2, 4), follower.status().lastLog());

    follower = installing();
    follower.host.crashWithin(0);
    follower.start();
    assertEquals(id(2, 20), follower.status().lastLog());
    assertEquals(20, follower.status().appliedIndex());
  }
}
