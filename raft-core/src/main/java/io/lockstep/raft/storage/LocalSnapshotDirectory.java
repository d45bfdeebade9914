package io.lockstep.raft.storage;

import io.lockstep.raft.spi.NoSpaceException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Keeps snapshots in a directory of the local file system. */
public final class LocalSnapshotDirectory implements SnapshotDirectory {
  private static final long PAUSE_NANOS_MAX = 100_000_000;

  private final Path root;
  private final Disk disk;

  /** Creates an instance for {@code root}, which must exist. */
  public LocalSnapshotDirectory(Path root, Disk disk) {
    this.root = root;
    this.disk = disk;
  }

  @Override
  public List<String> names() throws IOException {
    return disk.list(root, "*").stream()
        .map(file -> file.getFileName().toString())
        .sorted()
        .toList();
  }

  @Override
  public WritableFile create(String name) throws IOException {
    try {
      return new NewFile(disk.create(root.resolve(name)));
    } catch (IOException e) {
      throw disk.classified(root, e);
    }
  }

  @Override
  public ReadableFile open(String name) throws IOException {
    FileChannel channel = disk.open(root.resolve(name), EnumSet.of(StandardOpenOption.READ));
    return new ReadableFile() {
      @Override
      public void read(ByteBuffer target) throws IOException {
        int read = 0;
        while (target.hasRemaining() && read >= 0) {
          read = channel.read(target);
        }
      }

      @Override
      public void close() throws IOException {
        channel.close();
      }
    };
  }

  @Override
  public long size(String name) throws IOException {
    try {
      return Files.size(root.resolve(name));
    } catch (NoSuchFileException missing) {
      return 0;
    }
  }

  @Override
  public void rename(String from, String to) throws IOException {
    try {
      disk.rename(root.resolve(from), root.resolve(to));
    } catch (IOException e) {
      throw disk.classified(root, e);
    }
  }

  @Override
  public void delete(String name) throws IOException {
    Files.deleteIfExists(root.resolve(name));
  }

  @Override
  public void forceNames() throws IOException {
    disk.forceDirectory(root);
  }

  @Override
  public void checkRoom(long bytes) throws IOException {
    disk.checkRoom(root, bytes);
  }

  @Override
  public String describe(String name) {
    return root.resolve(name).toString();
  }

  private interface Force {
    void run() throws IOException;
  }

  private final class NewFile implements WritableFile {
    private final FileChannel channel;
    private long forceNanos;

    NewFile(FileChannel channel) {
      this.channel = channel;
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
      try {
        while (bytes.hasRemaining()) {
          channel.write(bytes);
        }
      } catch (IOException e) {
        throw disk.classified(root, e);
      }
    }

    @Override
    public void force() throws IOException {
      timed(() -> channel.force(true));
    }

    @Override
    public void forceRange(long from, long toExclusive) throws IOException {
      timed(() -> disk.forceRange(channel, from, toExclusive));
    }

    /** Pauses for as long as the last force took, but at most 100 ms. */
    @Override
    public void pause() {
      LockSupport.parkNanos(Math.min(forceNanos, PAUSE_NANOS_MAX));
    }

    /**
     * Runs a force, and measures it.
     *
     * @throws NoSpaceException if the disk is full: some file systems allocate blocks only when a
     *     file is forced
     */
    private void timed(Force force) throws IOException {
      long begin = System.nanoTime();
      try {
        force.run();
      } catch (IOException e) {
        throw disk.classified(root, e);
      }
      forceNanos = System.nanoTime() - begin;
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
