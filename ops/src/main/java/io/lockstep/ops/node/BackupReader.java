package io.lockstep.ops.node;

import io.lockstep.kv.apply.State;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.StartupException;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.spi.SnapshotSource;
import io.lockstep.raft.spi.UnreadableSnapshotException;
import io.lockstep.raft.storage.Disk;
import io.lockstep.raft.storage.LocalSnapshotDirectory;
import io.lockstep.raft.storage.SnapshotFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads backups. */
public final class BackupReader {
  private BackupReader() {}

  /** Reads a backup. Refuses a file that is incomplete, damaged or of another format. */
  public static RecoveredState read(Path file) throws StartupException {
    Path parent = file.toAbsolutePath().getParent();
    if (!Files.isRegularFile(file) || parent == null) {
      throw new StartupException(ExitCode.USAGE, "there is no file " + file);
    }
    LocalSnapshotDirectory directory = new LocalSnapshotDirectory(parent, Disk.LOCAL);
    String name = file.toAbsolutePath().getFileName().toString();
    try (SnapshotSource source = SnapshotFiles.read(directory, name)) {
      State state = KvSnapshot.read(source);
      if (source.next() != null) {
        throw UnreadableSnapshotException.damaged(file + " has data after the end of the backup");
      }
      SnapshotMeta meta = source.meta();
      if (meta.last().index() != state.appliedIndex()) {
        throw UnreadableSnapshotException.damaged(
            file + " holds a state that does not match entry " + meta.last().index());
      }
      return new RecoveredState(state, meta.last().term(), state.revision());
    } catch (IOException unreadable) {
      throw new StartupException(
          ExitCode.DATA_REFUSED,
          "cannot restore from this file: " + ErrorMessage.of(unreadable),
          unreadable);
    }
  }
}
