package io.lockstep.raft.node;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.spi.CommitMark;
import io.lockstep.raft.spi.CommitStore;

/** A commit store in memory. */
public final class MemoryCommits implements CommitStore {
  volatile CommitMark written = CommitMark.UNKNOWN;
  volatile CommitMark forced = CommitMark.UNKNOWN;

  /** The store of a node that has never applied an entry, and so serves without a leader. */
  public static MemoryCommits ofEmptyState() {
    MemoryCommits store = new MemoryCommits();
    store.saveForced(new CommitMark(EntryId.NONE, 0, true));
    return store;
  }

  @Override
  public CommitMark load() {
    return written;
  }

  @Override
  public void save(CommitMark mark) {
    written = mark;
  }

  @Override
  public void saveForced(CommitMark mark) {
    written = mark;
    forced = mark;
  }
}
