package io.lockstep.raft.storage;

import io.lockstep.raft.HardState;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.identity.Identity;
import io.lockstep.raft.storage.DataDirectoryException.Reason;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/** The state of a {@link DataDirectory}, as far as its small files show it. */
public enum DataDirectoryStatus {
  /** The directory is missing, or its node belongs to no cluster yet. */
  NEW,
  /** The node is one of the initial members of its cluster. */
  FOUNDER,
  /** The node has joined an existing cluster. */
  JOINED,
  /** A restore has not finished. */
  INCOMPLETE,
  /** The node's state has diverged from that of the majority. */
  DIVERGED;

  /**
   * Checks a directory as {@link DataDirectory#open} does, but writes nothing.
   *
   * @throws DataDirectoryException if the node must not start with this directory
   */
  public static DataDirectoryStatus of(Path root, NodeId node, Disk disk) throws IOException {
    if (!Files.exists(root)) {
      return NEW;
    }
    if (!Files.isDirectory(root)) {
      throw new DataDirectoryException(Reason.FOREIGN, root, "not a directory");
    }
    ReserveFile reserve = new ReserveFile(root, disk);
    IdentityFile identityFile = DataDirectory.identityFile(root, disk, reserve);
    if (!Files.exists(root.resolve("format"))) {
      DataDirectory.checkUnused(root, identityFile);
      return NEW;
    }
    HardStateFile hardState = DataDirectory.hardStateFile(root, disk, reserve);
    Identity identity = DataDirectory.checkUsed(root, node, identityFile, hardState);
    if (Files.exists(root.resolve("diverged"))) {
      return DIVERGED;
    }
    if (!identity.hasCluster()) {
      return hardState.load().equals(HardState.INITIAL) ? NEW : INCOMPLETE;
    }
    return Files.exists(root.resolve("joined")) ? JOINED : FOUNDER;
  }

  /**
   * Whether another process has opened the directory. The calling process must not have opened it:
   * closing the lock file would release its lock.
   */
  public static boolean isInUse(Path root) throws IOException {
    if (!Files.exists(root.resolve("lock"))) {
      return false;
    }
    try (FileChannel channel = FileChannel.open(root.resolve("lock"))) {
      return channel.tryLock(0, Long.MAX_VALUE, true) == null;
    }
  }
}
