package io.lockstep.raft.node;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.spi.CommitMark;
import io.lockstep.raft.spi.CommitStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps the {@link CommitMark} up to date, with at most one write in each turn of the log loop,
 * which owns it. A new commit index alone is never forced to disk.
 */
final class CommitRecorder {
  private final CommitStore store;
  private final List<Runnable> waiting = new ArrayList<>();
  private CommitMark saved = CommitMark.UNKNOWN;
  private CommitMark mark = CommitMark.UNKNOWN;

  CommitRecorder(CommitStore store) {
    this.store = store;
  }

  /** Continues from {@code durable}, the mark that the start has forced to disk. */
  void begin(CommitMark durable) {
    saved = durable;
    mark = durable;
  }

  /** Notes a committed entry, which must be durable by the next {@link #save}. */
  void committed(EntryId entry) {
    if (entry.index() > mark.committed().index()) {
      mark = new CommitMark(entry, mark.accessIndex(), mark.complete());
    }
  }

  /** Notes that the access rules may have changed at {@code index}. */
  void accessChanged(long index, Runnable whenDurable) {
    mark = mark.withAccessAtLeast(index);
    waiting.add(whenDurable);
  }

  /** Notes that this run has applied everything that an earlier run can have applied. */
  void complete() {
    mark = new CommitMark(mark.committed(), mark.accessIndex(), true);
  }

  void save() throws IOException {
    if (mark.accessIndex() != saved.accessIndex() || mark.complete() != saved.complete()) {
      store.saveForced(mark);
    } else if (mark.committed().index() != saved.committed().index()) {
      store.save(mark);
    }
    saved = mark;
    waiting.forEach(Runnable::run);
    waiting.clear();
  }
}
