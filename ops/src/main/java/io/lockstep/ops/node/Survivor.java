package io.lockstep.ops.node;

import io.lockstep.kv.KvStateMachine;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.StartupException;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.identity.Identity;
import io.lockstep.raft.journal.ReadOnlyJournal;
import io.lockstep.raft.spi.SnapshotSource;
import io.lockstep.raft.storage.DataDirectoryException;
import io.lockstep.raft.storage.ReadOnlyDirectory;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;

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
 * @param members the members of the old cluster, as this one knew them
 */
public record Survivor(RecoveredState origin, EntryId snapshot, EntryId last, OldMembers members) {
  /** The option that accepts a log without the last change of users or permissions. */
  public static final String OLDER_PERMISSIONS = "--accept-older-permissions";

  private static final int READ_BYTES = 1 << 20;

  /**
   * Reads the data directory of a stopped node. Changes nothing in it, and copies no file.
   *
   * @param olderPermissions whether {@link #OLDER_PERMISSIONS} is set
   */
  public static Survivor read(Path root, NodeId id, boolean olderPermissions)
      throws StartupException {
    Path format = root.resolve("format");
    // Both tests fail if this user may not look into the directory.
    if (Files.notExists(format) || Files.exists(root) && !Files.isDirectory(root)) {
      throw new StartupException(ExitCode.USAGE, root + " is not a data directory");
    }
    try (ReadOnlyDirectory directory = ReadOnlyDirectory.open(root, id)) {
      requireValidState(root, directory);
      Survivor found = read(directory);
      if (!olderPermissions) {
        requireAccessRules(directory, found.last());
      }
      return found;
    } catch (IOException refused) {
      throw new StartupException(
          ExitCode.DATA_REFUSED,
          "cannot recover from " + root + ": " + ErrorMessage.of(refused) + remedy(refused),
          refused);
    }
  }

  private static String remedy(IOException refused) {
    if (refused instanceof DataDirectoryException used
        && used.reason() == DataDirectoryException.Reason.IN_USE) {
      return ". Stop its node first";
    }
    return refused instanceof AccessDeniedException
        ? ". Run the command as root, or as the owner of the directory"
        : "";
  }

  private static void requireValidState(Path root, ReadOnlyDirectory directory)
      throws StartupException {
    String reason = null;
    if (!directory.identity().hasCluster()) {
      reason = "belongs to no cluster";
    } else if (directory.hasDiverged()) {
      reason = "has a state that differs from that of the other members";
    } else if (directory.awaitsRepair()) {
      reason = "has lost log entries that it had acknowledged";
    }
    if (reason != null) {
      throw new StartupException(
          ExitCode.DATA_REFUSED, root + " " + reason + ": use the directory of another member");
    }
  }

  private static Survivor read(ReadOnlyDirectory directory) throws IOException {
    KvStateMachine machine = new KvStateMachine(() -> {});
    try (ReadOnlyJournal log = ReadOnlyJournal.open(directory)) {
      EntryId snapshot = restore(machine, directory);
      long committed = state(machine).revision();
      EntryId last = replay(machine, log, snapshot);
      long term = Math.max(directory.hardState().term(), last.term());
      State state = state(machine);
      Identity identity = directory.identity();
      return new Survivor(
          new RecoveredState(state, term, committed, identity.cluster()),
          snapshot,
          last,
          OldMembers.of(identity, directory.joined(), state.members()));
    }
  }

  /** A node can apply entries that never reach its own log, for example while its disk is full. */
  private static void requireAccessRules(ReadOnlyDirectory directory, EntryId last)
      throws IOException {
    long enforced = directory.commitMark().accessIndex();
    if (last.index() < enforced) {
      throw new IOException(
          "the log ends at entry "
              + last.index()
              + ", but this member has enforced the users and permissions of entry "
              + enforced
              + ": use the directory of another member, or add "
              + OLDER_PERMISSIONS);
    }
  }

  private static EntryId restore(KvStateMachine machine, ReadOnlyDirectory directory)
      throws IOException {
    try (SnapshotSource source = directory.newestSnapshot()) {
      if (source == null) {
        return EntryId.NONE;
      }
      machine.restore(source);
      return source.meta().last();
    }
  }

  /** Applies the entries after the snapshot. Returns the last one. */
  private static EntryId replay(KvStateMachine machine, ReadOnlyJournal log, EntryId snapshot)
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
  private static boolean conflicts(ReadOnlyJournal log, EntryId snapshot) throws IOException {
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
