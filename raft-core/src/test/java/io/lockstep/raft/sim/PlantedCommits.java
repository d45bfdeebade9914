package io.lockstep.raft.sim;

import io.lockstep.raft.spi.CommitMark;
import io.lockstep.raft.spi.CommitStore;
import java.io.IOException;

/** Passes all calls on to a real commit store. Subclasses override a method to plant a mistake. */
class PlantedCommits implements CommitStore {
  private final CommitStore real;

  PlantedCommits(CommitStore real) {
    this.real = real;
  }

  @Override
  public CommitMark load() {
    return real.load();
  }

  @Override
  public void save(CommitMark mark) throws IOException {
    real.save(mark);
  }

  @Override
  public void saveForced(CommitMark mark) throws IOException {
    real.saveForced(mark);
  }
}
