package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.KvStateMachine;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.snapshot.EpochOffset;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.NodeConfig.Journal;
import io.lockstep.ops.config.StartupException;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.StateDigest;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.identity.StorageId;
import io.lockstep.raft.journal.FileSegmentStore;
import io.lockstep.raft.journal.JournalOptions;
import io.lockstep.raft.journal.SegmentedJournal;
import io.lockstep.raft.spi.CommitMark;
import io.lockstep.raft.spi.PendingRepair;
import io.lockstep.raft.storage.DataDirectory;
import io.lockstep.raft.storage.Disk;
import io.lockstep.raft.storage.DivergenceFile.Found;
import io.lockstep.raft.storage.SnapshotFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Recovers the state from the directory of a member whose cluster has lost its majority. */
class SurvivorTest {
  private static final NodeId N2 = new NodeId("n2");
  private static final SecureRandom RANDOM = new SecureRandom();

  @TempDir private Path place;
  private Path data;
  private final KvStateMachine machine = new KvStateMachine(() -> {});
  private final List<Entry> entries = new ArrayList<>();

  @BeforeEach
  void write() {
    data = place.resolve("n2");
    for (int i = 1; i <= 6; i++) {
      entries.add(StoppedMember.entry(i, i < 4 ? 1 : 3, StoppedMember.put("k" + i % 2, "v" + i)));
    }
  }

  private void member(StoppedMember.Filling filling) throws Exception {
    StoppedMember.write(data, Journal.FILE, filling);
  }

  private State after(int count) {
    entries.subList(0, count).forEach(machine::apply);
    return ((KvSnapshot) machine.snapshot()).state();
  }

  /** Saves a snapshot after {@code count} entries. */
  private void save(SnapshotFiles snapshots, int count, long term) throws Exception {
    SnapshotMeta meta =
        new SnapshotMeta(new EntryId(term, count), 100L * count, new Membership(List.of(N2)));
    snapshots.save(meta, new KvSnapshot(after(count)));
  }

  private Survivor read() throws StartupException {
    return Survivor.read(data, N2, false);
  }

  @Test
  void aLogWithoutASnapshotIsApplied() throws Exception {
    member((directory, log, snapshots) -> log.append(entries));
    Survivor found = read();
    assertEquals(new EntryId(3, 6), found.last());
    assertEquals(6, found.uncertainEntries());
    assertEquals(5, found.origin().term(), "the greatest term is that of the hard state");
    assertEquals(1, found.origin().committedRevision());
    assertEquals(after(6).digest(), found.origin().state().digest());
  }

  @Test
  void entriesAfterTheSnapshotAreAppliedAndUncertain() throws Exception {
    member((directory, log, snapshots) -> {
      log.append(entries);
      save(snapshots, 4, 3);
      log.compactTo(3);
    });
    Survivor found = read();
    assertEquals(new EntryId(3, 4), found.snapshot());
    assertEquals(2, found.uncertainEntries());
    assertEquals(5, found.origin().committedRevision());
    entries.subList(4, 6).forEach(machine::apply);
    State all = ((KvSnapshot) machine.snapshot()).state();
    assertEquals(all.digest(), found.origin().state().digest());
    Path next = place.resolve("next");
    NewCluster made =
        NewCluster.make(
            next, N2, Journal.FILE, found.origin(), EpochOffset.savedMillis(all) + 1, 0);
    Survivor again = Survivor.read(next, N2, false);
    assertEquals(0, again.uncertainEntries(), "a new cluster's directory is one, too");
    State begun = again.origin().state();
    assertEquals(made.revision(), begun.revision());
    assertEquals("v6", begun.keys().get(Bytes.utf8("k0")).value().utf8());
    assertEquals(made.revision(), begun.keys().get(Bytes.utf8("k0")).meta().modRevision());
  }

  @Test
  void aLogThatConflictsWithTheSnapshotIsIgnored() throws Exception {
    member((directory, log, snapshots) -> {
      log.append(entries);
      save(snapshots, 3, 2);
    });
    Survivor found = read();
    assertEquals(new EntryId(2, 3), found.last());
    assertEquals(0, found.uncertainEntries());
    assertEquals(4, found.origin().state().revision());
  }

  @Test
  void anInvalidDirectoryIsRefused() throws Exception {
    assertEquals(ExitCode.USAGE, assertThrows(StartupException.class, this::read).exitCode());
    member((directory, log, snapshots) -> {
      log.append(entries);
      directory.repair().begin(new PendingRepair(new EntryId(1, 2), 6));
    });
    refused("has lost log entries");
  }

  @Test
  void aDivergedStateIsRefused() throws Exception {
    member((directory, log, snapshots) -> {
      log.append(entries);
      Found found = new Found(new StateDigest(6, 1, 17), new StateDigest(6, 1, 18));
      directory.divergence().save(found);
    });
    refused("has a state that differs");
  }

  @Test
  void aDirectoryThatNeverBelongedToAClusterIsRefused() throws Exception {
    DataDirectory.open(data, N2, () -> StorageId.generate(RANDOM), Disk.LOCAL).close();
    refused("belongs to no cluster");
  }

  @Test
  void anotherMembersDirectoryIsRefused() throws Exception {
    member((directory, log, snapshots) -> log.append(entries));
    NodeId n3 = new NodeId("n3");
    StartupException refused =
        assertThrows(StartupException.class, () -> Survivor.read(data, n3, false));
    assertEquals(ExitCode.DATA_REFUSED, refused.exitCode());
    assertTrue(refused.getMessage().contains("n2"), refused.getMessage());
    assertEquals(6, read().uncertainEntries(), "and it is left as it was");
  }

  @Test
  void aGapIsRefused() throws Exception {
    member((directory, log, snapshots) -> log.resetTo(new EntryId(1, 3)));
    member2();
    refused("but the snapshot ends at entry");
  }

  @Test
  void logWithoutTheEnforcedPermissionsIsRefusedUnlessTheOlderOnesAreAccepted() throws Exception {
    member((directory, log, snapshots) -> {
      log.append(entries);
      directory.commit().saveForced(CommitMark.UNKNOWN.withAccessAtLeast(7));
    });
    refused("has enforced the users and permissions of entry 7");
    assertEquals(6, Survivor.read(data, N2, true).last().index());
    Files.delete(data.resolve("commit"));
    assertEquals(6, read().last().index());
  }

  private void member2() throws Exception {
    try (DataDirectory directory =
            DataDirectory.open(data, N2, () -> StorageId.generate(RANDOM), Disk.LOCAL);
        SegmentedJournal log =
            SegmentedJournal.open(
                new FileSegmentStore(directory.log(), Disk.LOCAL),
                JournalOptions.of(directory),
                Runnable::run,
                System::nanoTime)) {
      log.append(entries.subList(3, 6));
      log.force();
    }
  }

  private void refused(String why) {
    StartupException refused = assertThrows(StartupException.class, this::read);
    assertEquals(ExitCode.DATA_REFUSED, refused.exitCode());
    assertTrue(refused.getMessage().contains(why), refused.getMessage());
  }
}
