package io.lockstep.raft.paper;

import static io.lockstep.raft.paper.SmallSnapshots.following;
import static io.lockstep.raft.paper.SmallSnapshots.ofTermTwo;
import static io.lockstep.raft.paper.SmallSnapshots.started;
import static io.lockstep.raft.paper.Subject.B;
import static io.lockstep.raft.paper.Subject.C;
import static io.lockstep.raft.paper.Subject.append;
import static io.lockstep.raft.paper.Subject.entry;
import static io.lockstep.raft.paper.Subject.id;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.Effect;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.Input;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.Message;
import io.lockstep.raft.SnapshotMeta;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each server takes its own snapshots of committed entries: Raft thesis 5.1. */
class CompactionPaperTest {
  @Test
  void aSnapshotCompactsTheLogExceptForATail() {
    Subject follower = following(10);
    assertEquals(List.of(new Effect.CompactLog(8)), follower.takeSnapshot(false));
    follower.settle();
    assertEquals(id(2, 7), follower.host.disk().start());
    assertEquals(10, follower.status().lastLog().index());
  }

  @Test
  void noTailIsKeptWhileDiskSpaceIsShort() {
    Subject follower = following(10);
    assertEquals(List.of(new Effect.CompactLog(11)), follower.takeSnapshot(true));
  }

  @Test
  void aShortDiskDropsTheTailWithoutANewSnapshot() {
    Subject follower = following(10);
    follower.takeSnapshot(false);
    assertEquals(List.of(new Effect.CompactLog(11)), follower.step(new Input.DiskShort()));
  }

  @Test
  void anOlderSnapshotCompactsNothing() {
    Subject follower = following(10);
    SnapshotMeta older = Subject.snapshot(id(2, 9)).meta();
    follower.takeSnapshot(false);
    assertEquals(List.of(), follower.step(new Input.SnapshotStored(older, true)));
  }

  @Test
  void aSnapshotBeyondTheAppliedIndexIsABrokenInvariant() {
    Subject follower = following(10);
    SnapshotMeta beyond = Subject.snapshot(id(2, 11)).meta();
    assertThrows(
        Invariant.Broken.class, () -> follower.step(new Input.SnapshotStored(beyond, false)));
  }

  @Test
  void unflushedEntriesAreNotCompacted() {
    Subject follower = started(1);
    follower.receive(B, append(2, EntryId.NONE, 0, ofTermTwo(1, 4)));
    follower.slowDisk();
    follower.receive(B, append(2, id(2, 4), 8, ofTermTwo(5, 8)));
    follower.host.applyAll(follower.nanos());
    assertEquals(8, follower.status().appliedIndex());
    assertEquals(List.of(new Effect.CompactLog(5)), follower.takeSnapshot(true));
    follower.settle();
    assertEquals(8, follower.status().flushedIndex());
    assertEquals(8, follower.lastSent(B, Message.Appended.class).match());
  }

  /** "The last included index and term are kept to support the AppendEntries check" (5.1). */
  @Test
  void theFirstEntryAfterASnapshotIsCheckedAgainstIt() {
    Subject follower = following(10);
    follower.takeSnapshot(true);
    follower.receive(B, append(2, id(1, 10), 10, entry(11, 2)));
    assertEquals(1, follower.sent(B, Message.AppendRejected.class).size(), "another term there");
    follower.receive(B, append(2, id(2, 10), 11, entry(11, 2)));
    assertEquals(11, follower.lastSent(B, Message.Appended.class).match());
    assertEquals(11, follower.status().appliedIndex());
  }

  @Test
  void aMessageThatOverlapsTheSnapshotAddsItsNewEntries() {
    Subject follower = following(10);
    follower.takeSnapshot(true);
    List<Effect> effects = follower.receive(B, append(2, id(2, 4), 12, ofTermTwo(5, 12)));
    assertTrue(
        effects.contains(new Effect.AppendLog(2, List.of(ofTermTwo(11, 12)))), effects.toString());
    assertEquals(12, follower.lastSent(B, Message.Appended.class).match());
    follower.receive(B, append(2, id(2, 4), 12, ofTermTwo(5, 6)));
    assertEquals(12, follower.lastSent(B, Message.Appended.class).match(), "all of it compacted");
  }

  @Test
  void aNodeStartsFromItsSnapshot() {
    Subject subject = Subject.restored(3, id(2, 9), 2, 3);
    assertEquals(9, subject.status().commitIndex());
    assertEquals(9, subject.status().appliedIndex());
    assertEquals(id(3, 11), subject.status().lastLog());
    subject.elect();
    subject.matchAll(B);
    assertEquals(12, subject.status().appliedIndex(), "its log goes on after it");
  }

  /** Votes compare logs by the snapshot's last entry (3.6.1). */
  @Test
  void afterFullCompactionVotesCompareTheSnapshotsLastEntry() {
    Subject subject = Subject.restored(3, id(2, 9));
    subject.receive(B, new Message.Vote(4, id(2, 8), false));
    assertFalse(subject.lastSent(B, Message.VoteReply.class).granted());
    subject.receive(C, new Message.Vote(5, id(2, 9), false));
    assertTrue(subject.lastSent(C, Message.VoteReply.class).granted());
  }

  @Test
  void clusterTimeContinuesFromTheSnapshot() {
    Subject subject = Subject.restored(3, id(2, 9));
    assertEquals(9, subject.status().clusterTimeMillis());
    subject.elect();
    List<Entry> opened = subject.lastSent(B, Message.Append.class).entries();
    assertTrue(opened.getFirst().clusterTimeMillis() >= 9, opened.toString());
  }
}
