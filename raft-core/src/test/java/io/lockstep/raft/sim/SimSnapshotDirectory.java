package io.lockstep.raft.sim;

import io.lockstep.raft.storage.SnapshotDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.List;

/** The directory of snapshots on a simulated disk, as one process uses it. */
final class SimSnapshotDirectory implements SnapshotDirectory {
  private final SimDisk disk;
  private final SimProcess process;
  private final SimFiles files;

  SimSnapshotDirectory(SimDisk disk, SimProcess process, SimFiles files) {
    this.disk = disk;
    this.process = process;
    this.files = files;
  }

  @Override
  public List<String> names() {
    return files.names();
  }

  @Override
  public WritableFile create(String name) throws IOException {
    checkRoom(0);
    disk.operation(process, () -> files.create(name));
    return new Written(content(name));
  }

  @Override
  public ReadableFile open(String name) throws IOException {
    SimFiles.Content content = content(name);
    return new ReadableFile() {
      private int position;

      @Override
      public void read(ByteBuffer target) {
        // The file may have been truncated in the meantime, so do not read past its end.
        int rest = Math.max(0, content.bytes().length - position);
        int length = Math.min(target.remaining(), rest);
        if (length == 0) {
          return;
        }
        target.put(content.bytes(), position, length);
        position += length;
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public long size(String name) {
    SimFiles.Content content = files.find(name);
    return content == null ? 0 : content.size();
  }

  @Override
  public void rename(String from, String to) throws IOException {
    content(from);
    disk.operation(process, () -> files.rename(from, to));
  }

  @Override
  public void delete(String name) {
    if (files.find(name) != null) {
      disk.operation(process, () -> files.delete(name));
    }
  }

  @Override
  public void forceNames() throws IOException {
    disk.awaitForce(process);
    disk.failIfForcesDo();
    disk.operation(process, files::forceNames);
  }

  @Override
  public void checkRoom(long bytes) throws IOException {
    disk.checkRoom(bytes);
  }

  @Override
  public String describe(String name) {
    return "simulated file " + name;
  }

  private SimFiles.Content content(String name) throws NoSuchFileException {
    SimFiles.Content content = files.find(name);
    if (content == null) {
      throw new NoSuchFileException(name);
    }
    return content;
  }

  private final class Written implements WritableFile {
    private final SimFiles.Content content;

    Written(SimFiles.Content content) {
      this.content = content;
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
      checkRoom(bytes.remaining());
      byte[] data = new byte[bytes.remaining()];
      bytes.get(data);
      disk.operation(process, () -> content.append(data));
    }

    @Override
    public void force() throws IOException {
      disk.awaitForce(process);
      if (disk.forcesFail()) {
        content.failForce();
      }
      disk.failIfForcesDo();
      disk.operation(process, content::force);
    }

    /** Takes the time of a force, and promises nothing. */
    @Override
    public void forceRange(long from, long toExclusive) throws IOException {
      disk.awaitSnapshotStep(process);
      disk.awaitForce(process);
      disk.failIfForcesDo();
    }

    @Override
    public void pause() {}

    @Override
    public void close() {}
  }
}
