package io.lockstep.raft.paper;

import static io.lockstep.raft.paper.Subject.B;
import static io.lockstep.raft.paper.Subject.C;
import static io.lockstep.raft.paper.Subject.append;
import static io.lockstep.raft.paper.Subject.id;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.Effect;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.HardState;
import io.lockstep.raft.Input;
import io.lockstep.raft.Message;
import io.lockstep.raft.RaftOptions;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.SnapshotOptions;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.core.RaftCore;
import io.lockstep.testing.RecordCopy;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The log keeps entries before a snapshot on disk, although only one entry fits into memory. */
class RetainedEntriesTest {
  private static final int ENTRIES_KEPT = 20;
  private static final int BYTES_KEPT = 10_000;
  private static final int SMALL = 50;
  private static final int LARGE = 1_000;
  private static final RaftOptions OPTIONS =
      RecordCopy.of(Subject.OPTIONS)
          .with(RaftOptions::tailBytesMax, 60)
          .with(RaftOptions::applyBytesMax, 9_000)
          .build()
          .withSnapshots(
              new SnapshotOptions(
                  /* entriesMax= */ 50,
                  /* entryBytesMax= */ BYTES_KEPT,
                  /* segmentsMax= */ 4,
                  /* tailEntries= */ ENTRIES_KEPT,
                  /* catchUpBytesMax= */ 1 << 20,
                  /* retryMillis= */ 200));

  @Test
  void entriesThatLeftMemoryAreKept() {
    Subject follower = started(List.of());
    receive(follower, 50, SMALL);
    assertEquals(ENTRIES_KEPT, entriesKept(follower.takeSnapshot(false), 50));
  }

  @Test
  void largeEntriesAreKeptOnlyUpToTheByteLimit() {
    Subject follower = started(List.of());
    for (int last = 50; last <= 150; last += 50) {
      receive(follower, 50, LARGE);
      assertEquals(BYTES_KEPT / LARGE, entriesKept(follower.takeSnapshot(false), last));
    }
  }

  @Test
  void entriesThatArriveWhileTheSnapshotIsWrittenDoNotCountTowardsTheByteLimit() {
    Subject follower = started(List.of());
    receive(follower, 50, LARGE);
    follower.takeSnapshot(false);
    receive(follower, 100, LARGE);
    SnapshotMeta written = Subject.snapshot(id(2, 100)).meta();
    List<Effect> effects = follower.step(new Input.SnapshotStored(written, false));
    assertEquals(BYTES_KEPT / LARGE, entriesKept(effects, 100));
  }

  @Test
  void entriesFromBeforeARestartAreKept() {
    Subject follower =
        started(LongStream.rangeClosed(1, 49).mapToObj(i -> entry(i, SMALL)).toList());
    receive(follower, 1, SMALL);
    assertEquals(ENTRIES_KEPT, entriesKept(follower.takeSnapshot(false), 50));
  }

  @Test
  void followerThatIsSlightlyLateGetsEntriesFromDiskAndNoSnapshot() {
    Subject leader = started(List.of());
    receive(leader, 50, SMALL);
    leader.takeSnapshot(false);
    leader.elect();
    long term = leader.status().term();
    EntryId match = id(2, 50 - ENTRIES_KEPT);
    List<Effect> effects = leader.receive(C, Subject.rejected(term, id(2, 50), match));
    assertEquals(0, Subject.count(effects, Effect.SendSnapshot.class), effects::toString);
    assertEquals(match, leader.lastSent(C, Message.Append.class).previous());
    effects = leader.receive(C, Subject.appended(term, match.index()));
    assertEquals(1, Subject.count(effects, Effect.ReadLog.class), effects::toString);
    assertTrue(
        leader.sent(C, Message.Append.class).stream()
            .anyMatch(sent -> Subject.indexes(sent).contains(match.index() + 1)));
  }

  private static Subject started(List<Entry> log) {
    Subject subject = new Subject(3, OPTIONS, RaftCore::new);
    subject.host.disk().preset(new HardState(2, null), log);
    subject.start();
    return subject;
  }

  /** Appends and commits entries one by one. */
  private static void receive(Subject follower, int count, int weightBytes) {
    for (int i = 0; i < count; i++) {
      EntryId last = follower.status().lastLog();
      long index = last.index() + 1;
      follower.receive(B, append(2, last, index, entry(index, weightBytes)));
    }
  }

  private static Entry entry(long index, int weightBytes) {
    int header = new Entry(index, 2, index, EntryKind.COMMAND, Bytes.utf8("")).weightBytes();
    return new Entry(
        index, 2, index, EntryKind.COMMAND, Bytes.utf8("x".repeat(weightBytes - header)));
  }

  private static long entriesKept(List<Effect> effects, long snapshotIndex) {
    assertEquals(1, effects.size(), effects::toString);
    return snapshotIndex
        + 1
        - assertInstanceOf(Effect.CompactLog.class, effects.getFirst()).firstKept();
  }
}
