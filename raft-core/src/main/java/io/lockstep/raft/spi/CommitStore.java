package io.lockstep.raft.spi;

import java.io.IOException;

/**
 * Stores the {@link CommitMark}. Owned by the log thread. After an {@link IOException} the node
 * stops. A full disk is not an error, because the store may lose the mark as a whole.
 */
public interface CommitStore {
  /**
   * The mark that earlier runs have left; {@link CommitMark#UNKNOWN} if it is missing or damaged.
   */
  CommitMark load();

  /** Saves {@code mark} without waiting for the disk. A power failure may undo this. */
  void save(CommitMark mark) throws IOException;

  /** Saves {@code mark}, and blocks until no power failure can bring back an earlier mark. */
  void saveForced(CommitMark mark) throws IOException;
}
