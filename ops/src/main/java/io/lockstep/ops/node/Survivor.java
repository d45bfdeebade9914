package io.lockstep.ops.node;

import io.lockstep.kv.KvStateMachine;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.NodeConfig.Journal;
import io.lockstep.ops.config.StartupException;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.identity.StorageId;
import io.lockstep.raft.journal.JournalOptions;
import io.lockstep.raft.journal.SegmentStore;
import io.lockstep.raft.journal.SegmentedJournal;
import io.lockstep.raft.spi.SnapshotSource;
import io.lockstep.raft.storage.CommitFile;
import io.lockstep.raft.storage.DataDirectory;
import io.lockstep.raft.storage.Disk;
import io.lockstep.raft.storage.LocalSnapshotDirectory;
import io.lockstep.raft.storage.SnapshotFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;

/**
 * The state of a surviving member of a cluster that has lost its majority: its newest snapshot, and
 * all log entries after that. One member cannot know which of these entries were committed. All are
 * applied, because losing an acknowledged write is worse than applying an unacknowledged one.
 * Entries that this member never received are lost.
 *
 * @param origin the state for the new cluster
 * @param snapshot the last entry in the snapshot; {@link EntryId#NONE} without a snapshot
 * @param last the last entry of the log. If there are several survivors, recover from the one with
 *     the most up-to-date last entry.
 */
public record Survivor(RecoveredState origin, EntryId snapshot, EntryId last) {
  private static final int READ_BYTES = 1 << 20;

  /**
   * Reads the data directory of a stopped node. The stored state does not change, but opening the
   * directory increases the start number, begins a new log segment, and deletes old snapshots and
   * empty segments.
   */
  public static Survivor read(Path root, NodeId id, Journal journal) throws StartupException {
    if (!Files.isRegularFile(root.resolve("format"))) {
      throw new StartupException(ExitCode.USAGE, root + " is not a data directory");
    }
    try (DataDirectory directory =
        DataDirectory.open(root, id, () -> StorageId.generate(new SecureRandom()), Disk.LOCAL)) {
      requireValidState(root, directory);
      return read(directory, journal);
    } catch (IOException refused) {
      throw new StartupException(
          ExitCode.DATA_REFUSED,
          "cannot recover from " + root + ": " + refused.getMessage(),
          refused);
    }
  }

  private static void requireValidState(Path root, DataDirectory directory)
      throws IOException, StartupException {
    String reason = null;
    if (!directory.identity().hasCluster()) {
      reason = "belongs to no cluster";
    } else if (directory.divergence().load() != null) {
      reason = "has a state that differs from that of the other members";
    } else if (directory.repair().load() != null) {
      reason = "has lost log entries that it had acknowledged";
    }
    if (reason != null) {
      throw new StartupException(
          ExitCode.DATA_REFUSED, root + " " + reason + ": use the directory of another member");
    }
  }

  private static Survivor read(DataDirectory directory, Journal journal) throws IOException {
    KvStateMachine machine = new KvStateMachine(() -> {});
    SegmentStore store = journal.open(directory.log());
    try (SnapshotFiles snapshots =
            SnapshotFiles.open(
                new LocalSnapshotDirectory(directory.snapshots(), Disk.LOCAL), damaged -> {});
        SegmentedJournal log =
            SegmentedJournal.open(
                store, JournalOptions.of(directory), Runnable::run, System::nanoTime)) {
      EntryId snapshot = restore(machine, snapshots);
      long committed = state(machine).revision();
      EntryId last = replay(machine, log, snapshot);
      requireAccessRules(directory, last);
      long term = Math.max(directory.hardState().load().term(), last.term());
      return new Survivor(new RecoveredState(state(machine), term, committed), snapshot, last);
    }
  }

  /** A node can apply entries that never reach its own log, for example while its disk is full. */
  private static void requireAccessRules(DataDirectory directory, EntryId last) throws IOException {
    long enforced = directory.commit().load().accessIndex();
    if (last.index() < enforced) {
      throw new IOException(
          "the log ends at entry "
              + last.index()
              + ", but this member has enforced the users and permissions of entry "
              + enforced
              + ": use the directory of another member, or delete the file '"
              + CommitFile.NAME
              + "' to accept the older ones");
    }
  }

  private static EntryId restore(KvStateMachine machine, SnapshotFiles snapshots)
      throws IOException {
    SnapshotMeta newest = snapshots.newest();
    if (newest == null) {
      return EntryId.NONE;
    }
    try (SnapshotSource source = snapshots.open()) {
      machine.restore(source);
    }
    return newest.last();
  }

  /** Applies the entries after the snapshot. Returns the last one. */
  private static EntryId replay(KvStateMachine machine, SegmentedJournal log, EntryId snapshot)
      throws IOException {
    if (log.last().index() <= snapshot.index() || conflicts(log, snapshot)) {
      return snapshot;
    }
    if (log.firstIndex() > snapshot.index() + 1) {
      throw new IOException(
          "the log begins at entry "
              + log.firstIndex()
              + ", but the snapshot ends at entry "
              + snapshot.index()
              + ": use the directory of another member");
    }
    long end = log.last().index() + 1;
    for (long next = snapshot.index() + 1; next < end; ) {
      for (Entry entry : log.read(next, end, READ_BYTES)) {
        machine.apply(entry);
        next = entry.index() + 1;
      }
    }
    return log.last();
  }

  /** Whether the log conflicts with the snapshot. A node would discard such a log at startup. */
  private static boolean conflicts(SegmentedJournal log, EntryId snapshot) throws IOException {
    if (log.firstIndex() > snapshot.index()) {
      return false;
    }
    Entry same = log.read(snapshot.index(), snapshot.index() + 1, 1).getFirst();
    return same.term() != snapshot.term();
  }

  private static State state(KvStateMachine machine) {
    return ((KvSnapshot) machine.snapshot()).state();
  }

  /** The number of applied entries that were possibly never committed. */
  public long uncertainEntries() {
    return last.index() - snapshot.index();
  }
}
