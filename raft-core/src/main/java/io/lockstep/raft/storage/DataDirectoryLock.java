package io.lockstep.raft.storage;

import io.lockstep.raft.storage.DataDirectoryException.Reason;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/**
 * Lets only one process at a time open a data directory, and lets that process open it only once.
 */
final class DataDirectoryLock implements AutoCloseable {
  /**
   * The directories that this process has locked. When a process closes a file, Linux drops all
   * locks of the process on that file, even if the process still has the file open elsewhere. So a
   * second attempt must not even open the lock file.
   */
  private static final Set<Path> LOCKED = new ConcurrentSkipListSet<>();

  private final Path directory;
  private @Nullable FileChannel channel;

  private DataDirectoryLock(Path directory) {
    this.directory = directory;
  }

  /**
   * Locks an existing directory.
   *
   * @throws DataDirectoryException if it is in use
   */
  static DataDirectoryLock acquire(Path root, Disk disk) throws IOException {
    return acquire(root, disk, EnumSet.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE));
  }

  /**
   * Keeps nodes out of a directory, and writes nothing. Other processes may read it meanwhile.
   *
   * @return null if the directory has no lock file, as a copy may not; then no node runs on it
   * @throws DataDirectoryException if a node uses the directory
   */
  static @Nullable DataDirectoryLock acquireShared(Path root) throws IOException {
    return Files.notExists(root.resolve("lock"))
        ? null
        : acquire(root, Disk.LOCAL, EnumSet.of(StandardOpenOption.READ));
  }

  private static DataDirectoryLock acquire(Path root, Disk disk, Set<StandardOpenOption> access)
      throws IOException {
    DataDirectoryLock lock = new DataDirectoryLock(root.toRealPath());
    if (!LOCKED.add(lock.directory)) {
      throw lock.inUse();
    }
    try {
      FileChannel channel = disk.open(lock.directory.resolve("lock"), access);
      lock.channel = channel;
      if (channel.tryLock(0, Long.MAX_VALUE, !access.contains(StandardOpenOption.WRITE)) == null) {
        throw lock.inUse();
      }
      return lock;
    } catch (IOException | RuntimeException e) {
      lock.release();
      throw e;
    }
  }

  /** Releases the lock. Later calls do nothing. */
  @Override
  public void close() throws IOException {
    if (channel != null && channel.isOpen()) {
      release();
    }
  }

  private void release() throws IOException {
    try {
      if (channel != null) {
        channel.close();
      }
    } finally {
      LOCKED.remove(directory);
    }
  }

  private DataDirectoryException inUse() {
    return new DataDirectoryException(
        Reason.IN_USE, directory, "another process uses this data directory");
  }
}
