package io.lockstep.raft.sim;

import io.lockstep.raft.storage.SnapshotDirectory;
import java.io.IOException;
import java.util.List;

/** Passes all calls on to a real directory. Subclasses override a method to plant a mistake. */
class PlantedFiles implements SnapshotDirectory {
  private final SnapshotDirectory real;

  PlantedFiles(SnapshotDirectory real) {
    this.real = real;
  }

  @Override
  public List<String> names() throws IOException {
    return real.names();
  }

  @Override
  public WritableFile create(String name) throws IOException {
    return real.create(name);
  }

  @Override
  public ReadableFile open(String name) throws IOException {
    return real.open(name);
  }

  @Override
  public long size(String name) throws IOException {
    return real.size(name);
  }

  @Override
  public void rename(String from, String to) throws IOException {
    real.rename(from, to);
  }

  @Override
  public void delete(String name) throws IOException {
    real.delete(name);
  }

  @Override
  public void forceNames() throws IOException {
    real.forceNames();
  }

  @Override
  public void checkRoom(long bytes) throws IOException {
    real.checkRoom(bytes);
  }

  @Override
  public String describe(String name) {
    return real.describe(name);
  }
}
