package io.lockstep.raft.paper;

import static io.lockstep.raft.paper.Subject.append;
import static io.lockstep.raft.paper.Subject.entry;
import static io.lockstep.raft.paper.Subject.id;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.HardState;
import io.lockstep.raft.RaftOptions;
import io.lockstep.raft.SnapshotOptions;
import io.lockstep.raft.core.RaftCore;
import java.util.List;

/** Creates followers that keep only a few log entries before their snapshots. */
final class SmallSnapshots {
  static final RaftOptions OPTIONS =
      Subject.OPTIONS.withSnapshots(
          new SnapshotOptions(
              /* entriesMax= */ 10,
              /* entryBytesMax= */ 10_000,
              /* segmentsMax= */ 4,
              /* tailEntries= */ 3,
              /* catchUpBytesMax= */ 400,
              /* retryMillis= */ 200));

  private SmallSnapshots() {}

  /** A follower of {@code b} in term 2 that has applied {@code entries} entries of term 2. */
  static Subject following(int entries) {
    Subject subject = started(1);
    subject.receive(Subject.B, append(2, EntryId.NONE, 0, ofTermTwo(1, entries)));
    subject.receive(Subject.B, append(2, id(2, entries), entries));
    assertEquals(entries, subject.status().appliedIndex());
    subject.takeSent();
    return subject;
  }

  /** A started node in {@code term} with an empty log. */
  static Subject started(long term) {
    Subject subject = new Subject(3, OPTIONS, RaftCore::new);
    subject.host.disk().preset(new HardState(term, null), List.of());
    subject.start();
    return subject;
  }

  /** Entries of term 2. */
  static Entry[] ofTermTwo(long from, long to) {
    Entry[] entries = new Entry[(int) (to - from + 1)];
    for (int i = 0; i < entries.length; i++) {
      entries[i] = entry(from + i, 2);
    }
    return entries;
  }
}
