package io.lockstep.raft.storage;

import io.lockstep.raft.bytes.Bytes;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Stores the private keys of a node. Only the operating-system user that runs the node can read the
 * file. It is not part of snapshots and backups.
 */
public final class SecretFile {
  private final CheckedFile file;

  SecretFile(CheckedFile file) {
    this.file = file.keptSecret();
  }

  /**
   * Returns the contents, or null if the file does not exist.
   *
   * @throws DataDirectoryException if the file is altered
   */
  public @Nullable Bytes load() throws IOException {
    return file.exists() ? file.read() : null;
  }

  /** Saves the contents durably. */
  public void save(Bytes secret) throws IOException {
    file.write(secret);
  }
}
