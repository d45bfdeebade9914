package io.lockstep.raft.node;

import io.lockstep.raft.spi.CommitMark;
import io.lockstep.raft.spi.CommitStore;

/** A commit store in memory. */
public final class MemoryCommits implements CommitStore {
  volatile CommitMark written = CommitMark.UNKNOWN;
  volatile CommitMark forced = CommitMark.UNKNOWN;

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
