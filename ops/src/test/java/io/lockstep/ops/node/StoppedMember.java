package io.lockstep.ops.node;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.ops.config.NodeConfig.Journal;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.HardState;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.identity.ClusterId;
import io.lockstep.raft.identity.StorageId;
import io.lockstep.raft.journal.JournalOptions;
import io.lockstep.raft.journal.SegmentedJournal;
import io.lockstep.raft.storage.DataDirectory;
import io.lockstep.raft.storage.Disk;
import io.lockstep.raft.storage.LocalSnapshotDirectory;
import io.lockstep.raft.storage.SnapshotFiles;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.TreeMap;

/** Writes the data directory of n2, a founder of a cluster with n1 and n3. */
public final class StoppedMember {
  public static final NodeId N2 = new NodeId("n2");

  private static final SecureRandom RANDOM = new SecureRandom();

  private StoppedMember() {}

  /** Writes the log and the snapshots. */
  public interface Filling {
    void fill(DataDirectory directory, SegmentedJournal log, SnapshotFiles snapshots)
        throws Exception;
  }

  /** The entry with a command. */
  public static Entry entry(long index, long term, Command command) {
    Bytes payload = RequestCodec.encode(new Request("me", null, command));
    return new Entry(index, term, 100 * index, EntryKind.COMMAND, payload);
  }

  public static Command put(String key, String value) {
    return new Command.Put(
        Bytes.utf8(key),
        Bytes.utf8(value),
        "text/plain",
        new LeaseBinding.Detach(),
        new KeyCondition.Always(),
        List.of(),
        false);
  }

  /** Creates the directory, and returns the id of the cluster. */
  public static ClusterId write(Path data, Journal journal, Filling filling) throws Exception {
    try (DataDirectory directory =
        DataDirectory.open(data, N2, () -> StorageId.generate(RANDOM), Disk.LOCAL)) {
      TreeMap<NodeId, StorageId> members = new TreeMap<>();
      members.put(new NodeId("n1"), StorageId.generate(RANDOM));
      members.put(N2, directory.identity().storage());
      members.put(new NodeId("n3"), StorageId.generate(RANDOM));
      directory.join(directory.identity().join(ClusterId.formedBy(members.values()), members));
      try (SegmentedJournal log =
              SegmentedJournal.open(
                  journal.open(directory.log(), Disk.LOCAL),
                  JournalOptions.of(directory).withSegmentBytes(12 << 20),
                  Runnable::run,
                  System::nanoTime);
          SnapshotFiles snapshots =
              SnapshotFiles.open(
                  new LocalSnapshotDirectory(directory.snapshots(), Disk.LOCAL), damaged -> {})) {
        directory.hardState().save(new HardState(5, null));
        filling.fill(directory, log, snapshots);
        log.force();
      }
      return directory.identity().cluster();
    }
  }
}
