package io.lockstep.raft.paper;

import static io.lockstep.raft.paper.Subject.B;
import static io.lockstep.raft.paper.Subject.C;
import static io.lockstep.raft.paper.Subject.append;
import static io.lockstep.raft.paper.Subject.appended;
import static io.lockstep.raft.paper.Subject.entries;
import static io.lockstep.raft.paper.Subject.id;
import static io.lockstep.raft.paper.Subject.indexes;
import static io.lockstep.raft.paper.Subject.rejected;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.Effect;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.HardState;
import io.lockstep.raft.Input;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftOptions;
import io.lockstep.raft.core.RaftCore;
import io.lockstep.testing.RecordCopy;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The newest entries are in memory, and older ones are read from disk. */
class LogTailTest {
  /** Only one disk read is in progress at a time. */
  @Test
  void olderEntriesAreReadFromDiskForAFollower() {
    Subject subject = new Subject(3, Subject.OPTIONS, RaftCore::new);
    long[] terms = new long[100];
    Arrays.fill(terms, 1);
    subject.host.disk().preset(new HardState(1, null), entries(1, terms));
    subject.host.tailMax(10);
    subject.start();
    subject.elect();
    subject.slowDisk();
    subject.receive(B, rejected(2, id(1, 100), id(1, 5)));
    Message.Append probe = subject.lastSent(B, Message.Append.class);
    assertEquals(id(1, 5), probe.previous());
    assertTrue(probe.entries().isEmpty(), "only asks, for it has nothing in memory");
    List<Effect> effects = subject.receive(B, appended(2, 5));
    assertEquals(List.of(new Effect.ReadLog(6, 91, 1_000)), reads(effects));
    assertTrue(reads(subject.receive(B, appended(2, 5))).isEmpty(), "one read at a time");
    subject.settle();
    Message.Append read = subject.lastSent(B, Message.Append.class);
    assertEquals(id(1, read.entries().getFirst().index() - 1), read.previous());
    subject.receive(B, appended(2, 100));
    subject.receive(B, appended(2, 101));
    assertEquals(101, subject.status().commitIndex());
  }

  @Test
  void aReadFromBeforeATruncationIsDropped() {
    Subject subject = new Subject(3, Subject.OPTIONS, RaftCore::new);
    subject.host.disk().preset(new HardState(3, null), entries(1, 1, 1, 1, 3, 3));
    subject.host.tailMax(1);
    subject.start();
    subject.elect();
    subject.slowDisk();
    subject.receive(B, rejected(4, id(3, 5), EntryId.NONE));
    subject.receive(B, appended(4, 0));
    subject.takeSent();
    subject.step(new Input.LogRead(1, entries(1, 1, 2)));
    assertTrue(subject.nothingSent(Message.Append.class));
    subject.step(new Input.LogRead(1, entries(1, 1, 1)));
    assertEquals(List.of(1L, 2L), indexes(subject.sent(B, Message.Append.class).getFirst()));
  }

  /** 3.5: committed entries are applied in batches, each once. */
  @Test
  void theUnappliedEntriesAreLimited() {
    RaftOptions options =
        RecordCopy.of(Subject.OPTIONS)
            .with(RaftOptions::appendBytesMax, 200)
            .with(RaftOptions::applyBytesMax, 400)
            .build();
    Subject subject = new Subject(3, options, RaftCore::new);
    subject.start();
    subject.slowDisk();
    Entry[] entries = entries(1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1).toArray(Entry[]::new);
    List<Effect> effects = subject.receive(B, append(1, EntryId.NONE, 10, entries));
    List<Integer> batches =
        effects.stream()
            .filter(Effect.Apply.class::isInstance)
            .map(e -> ((Effect.Apply) e).entries().size())
            .toList();
    assertEquals(List.of(3, 3, 3), batches);
    subject.settle();
    assertEquals(List.of(entries), subject.host.applied());
  }

  /** After a start, the log is applied from its beginning, and read from disk where necessary. */
  @Test
  void olderEntriesAreReadFromDiskForTheStateMachine() {
    Subject subject = new Subject(3, Subject.OPTIONS, RaftCore::new);
    subject.host.disk().preset(new HardState(1, null), entries(1, 1, 1, 1, 1, 1));
    subject.host.tailMax(2);
    subject.start();
    subject.slowDisk();
    List<Effect> effects = subject.receive(B, append(1, id(1, 5), 5));
    assertEquals(List.of(new Effect.ReadLog(1, 4, 1_000)), reads(effects));
    assertTrue(reads(subject.receive(B, append(1, id(1, 5), 5))).isEmpty());
    subject.settle();
    assertEquals(entries(1, 1, 1, 1, 1, 1), subject.host.applied());
    assertEquals(5, subject.status().appliedIndex());
  }

  /** 3.5: a read for a follower may include uncommitted entries. */
  @Test
  void onlyCommittedEntriesOfAReadForAFollowerAreApplied() {
    Subject subject = new Subject(3, Subject.OPTIONS, RaftCore::new);
    subject.host.disk().preset(new HardState(1, null), entries(1, 1, 1, 1, 1, 1));
    subject.host.tailMax(1);
    subject.start();
    subject.elect();
    subject.slowDisk();
    subject.receive(B, rejected(2, id(1, 5), EntryId.NONE));
    assertEquals(
        List.of(new Effect.ReadLog(1, 5, 1_000)), reads(subject.receive(B, appended(2, 0))));
    List<Effect> effects = subject.receive(C, new Message.Heartbeat(3, 2, 0));
    assertEquals(List.of(new Effect.ReadLog(1, 3, 1_000)), reads(effects));
    effects = subject.step(new Input.LogRead(1, entries(1, 1, 1, 1, 1)));
    assertTrue(effects.contains(new Effect.Apply(entries(1, 1, 1))), effects::toString);
    effects = subject.step(new Input.LogRead(1, entries(1, 1, 1)));
    assertTrue(effects.isEmpty(), "the own answer comes too late");
  }

  /** Entries are evicted from memory only after they are flushed and committed. */
  @Test
  void theEntriesInMemoryAreLimited() {
    Subject subject = Subject.leader(3, 1);
    for (int i = 0; i < 30; i++) {
      subject.propose("x".repeat(10_000));
      subject.matchAll(B);
    }
    subject.takeSent();
    subject.slowDisk();
    List<Effect> effects = subject.receive(C, appended(1, 1));
    assertEquals(List.of(new Effect.ReadLog(2, 23, 1_000)), reads(effects));
    subject.settle();
    Message.Append sent = subject.lastSent(C, Message.Append.class);
    assertEquals(id(1, 1), sent.previous());
    assertEquals(List.of(2L), indexes(sent));
  }

  @Test
  void aLeaderKeepsAppliedEntriesInMemoryForAFollowerThatLacksThem() {
    Subject subject = leaderWithLargeEntries(B);
    assertEquals(List.of(), reads(subject.receive(C, appended(1, 1))));
    assertEquals(id(1, 1), subject.sent(C, Message.Append.class).getFirst().previous());
  }

  @Test
  void entriesThatAllMembersHaveLeaveTheMemoryBeforeItIsFull() {
    Subject subject = leaderWithLargeEntries(B, C);
    // C has lost its log, as after a repair.
    subject.receive(C, new Message.AppendRejected(1, id(1, 31), id(1, 1), 99));
    List<Effect> effects = subject.receive(C, appended(1, 1));
    // Five entries have less than 512 KiB.
    assertEquals(List.of(new Effect.ReadLog(2, 27, 1_000)), reads(effects));
  }

  /** A leader that has applied 3 MB of entries, and may keep 64 MiB in memory. */
  private static Subject leaderWithLargeEntries(NodeId... followers) {
    RaftOptions options =
        RecordCopy.of(Subject.OPTIONS)
            .with(RaftOptions::tailBytesMax, 64 << 20)
            .with(RaftOptions::applyBytesMax, 4_000)
            .build();
    Subject subject = new Subject(3, options, RaftCore::new);
    subject.start();
    subject.elect();
    for (int i = 0; i < 30; i++) {
      subject.propose("x".repeat(100_000));
      subject.matchAll(followers);
    }
    subject.takeSent();
    return subject.slowDisk();
  }

  private static List<Effect> reads(List<Effect> effects) {
    return effects.stream().filter(Effect.ReadLog.class::isInstance).toList();
  }
}
