package io.lockstep.raft.storage;

import io.lockstep.raft.HardState;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.identity.Identity;
import io.lockstep.raft.identity.JoinedCluster;
import io.lockstep.raft.spi.CommitMark;
import io.lockstep.raft.spi.SnapshotSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The {@link DataDirectory} of a stopped node, opened only for reading. It may be on a read-only
 * file system, or belong to another user. No node can start on it until it is closed.
 */
public final class ReadOnlyDirectory implements AutoCloseable {
  private final Path root;
  private final @Nullable DataDirectoryLock lock;
  private final ReserveFile reserve;
  private final Identity identity;
  private final HardState hardState;

  private ReadOnlyDirectory(Path root, NodeId node, @Nullable DataDirectoryLock lock)
      throws IOException {
    this.root = root;
    this.lock = lock;
    this.reserve = new ReserveFile(root, Disk.LOCAL);
    HardStateFile hardStateFile = DataDirectory.hardStateFile(root, Disk.LOCAL, reserve);
    IdentityFile identityFile = DataDirectory.identityFile(root, Disk.LOCAL, reserve);
    this.identity = DataDirectory.checkUsed(root, node, identityFile, hardStateFile);
    this.hardState = hardStateFile.load();
  }

  /**
   * Checks the small files of the directory.
   *
   * @throws DataDirectoryException if a node runs on it, if it is damaged, or if it is not that of
   *     {@code node}
   */
  public static ReadOnlyDirectory open(Path root, NodeId node) throws IOException {
    DataDirectoryLock lock = DataDirectoryLock.acquireShared(root);
    try {
      return new ReadOnlyDirectory(root, node, lock);
    } catch (IOException | RuntimeException e) {
      if (lock != null) {
        lock.close();
      }
      throw e;
    }
  }

  public Identity identity() {
    return identity;
  }

  public HardState hardState() {
    return hardState;
  }

  /** As {@link DataDirectory#joined}. */
  public @Nullable JoinedCluster joined() throws IOException {
    return identity.hasCluster()
        ? DataDirectory.joinedFile(root, Disk.LOCAL, reserve).load()
        : null;
  }

  /** Whether the node's state has diverged from that of the majority. */
  public boolean hasDiverged() {
    return Files.exists(root.resolve("diverged"));
  }

  /** Whether the node has lost log entries, and a leader has not sent them again. */
  public boolean awaitsRepair() {
    return Files.exists(root.resolve("repair"));
  }

  /** The mark that the next start of the node would find. */
  public CommitMark commitMark() throws IOException {
    return new CommitFile(root, Disk.LOCAL, identity.nextRun()).load();
  }

  /** Opens the newest intact snapshot; null if there is none. */
  public @Nullable SnapshotSource newestSnapshot() throws IOException {
    Path snapshots = root.resolve("snapshots");
    return Files.notExists(snapshots)
        ? null
        : SnapshotFiles.readNewest(new LocalSnapshotDirectory(snapshots, Disk.LOCAL));
  }

  public Path log() {
    return root.resolve("log");
  }

  @Override
  public void close() throws IOException {
    if (lock != null) {
      lock.close();
    }
  }
}
