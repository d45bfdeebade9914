package io.lockstep.ops.node;

import io.lockstep.kv.apply.State;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.StartupException;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.spi.SnapshotSource;
import io.lockstep.raft.spi.UnreadableSnapshotException;
import io.lockstep.raft.storage.SnapshotFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads backups. */
public final class BackupReader {
  private BackupReader() {}

  /**
   * Reads a backup, which may be compressed with gzip. Refuses a file that is incomplete, damaged
   * or of another format.
   */
  public static RecoveredState read(Path file) throws StartupException {
    if (Files.notExists(file)) {
      throw new StartupException(ExitCode.USAGE, "there is no file " + file);
    }
    if (Files.isDirectory(file)) {
      throw new StartupException(
          ExitCode.USAGE,
          file
              + " is a folder. Name a backup file, or use 'lockstep recover' for a data directory");
    }
    try (SnapshotSource source = SnapshotFiles.read(BackupFile.open(file), file.toString())) {
      State state = KvSnapshot.read(source);
      if (source.next() != null) {
        throw UnreadableSnapshotException.damaged(file + " has data after the end of the backup");
      }
      SnapshotMeta meta = source.meta();
      if (meta.last().index() != state.appliedIndex()) {
        throw UnreadableSnapshotException.damaged(
            file + " holds a state that does not match entry " + meta.last().index());
      }
      return new RecoveredState(state, meta.last().term(), state.revision(), null);
    } catch (IOException unreadable) {
      throw new StartupException(
          ExitCode.DATA_REFUSED,
          "cannot restore from this file: " + ErrorMessage.of(unreadable),
          unreadable);
    }
  }
}
