package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.apply.State;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.ops.config.Address;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.NodeConfig;
import io.lockstep.ops.config.NodeConfig.Journal;
import io.lockstep.ops.config.StartupException;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.HardState;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.identity.ClusterId;
import io.lockstep.raft.identity.FirstStart;
import io.lockstep.raft.identity.Identity;
import io.lockstep.raft.identity.Introduction;
import io.lockstep.raft.identity.Introductions;
import io.lockstep.raft.identity.StorageId;
import io.lockstep.raft.journal.FileSegmentStore;
import io.lockstep.raft.journal.JournalOptions;
import io.lockstep.raft.journal.SegmentedJournal;
import io.lockstep.raft.peer.PeerAddress;
import io.lockstep.raft.storage.DataDirectory;
import io.lockstep.raft.storage.Disk;
import io.lockstep.raft.storage.LocalSnapshotDirectory;
import io.lockstep.raft.storage.SnapshotFiles;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The data directory of the first node of a new cluster. */
class NewClusterTest {
  private static final NodeId N1 = new NodeId("n1");

  private static final long NOW_MILLIS = 1_800_000_000_000L;

  @TempDir private Path place;

  private NewCluster make(Path directory, long above) throws StartupException {
    return NewCluster.make(
        directory,
        N1,
        Journal.FILE,
        new RecoveredState(State.EMPTY, 7, 1, null),
        NOW_MILLIS,
        above);
  }

  @Test
  void nextStepsStopTheOldMembersFirstAndKeepTls() {
    StringWriter text = new StringWriter();
    NewCluster.printNextSteps(new PrintWriter(text), Path.of("/data/%s"), N1, "Restore");
    assertTrue(text.toString().startsWith("next steps (the page 'Restore' of"), text::toString);
    List<String> steps = text.toString().lines().skip(1).toList();
    assertTrue(steps.get(0).contains("systemctl disable --now"), text::toString);
    assertTrue(steps.get(1).contains("data=/data/%s and cluster=n1=HOST:PORT"), text::toString);
    assertTrue(steps.get(1).contains("keep the others, such as tls"), text::toString);
    assertTrue(steps.get(2).contains("replace cluster with join=URL"), text::toString);
  }

  @Test
  void clockThatWasNeverSetIsRefused() {
    RecoveredState origin = new RecoveredState(State.EMPTY, 7, 1, null);
    Path data = place.resolve("n1");
    StartupException refused =
        assertThrows(
            StartupException.class, () -> NewCluster.make(data, N1, Journal.FILE, origin, 0, 0));
    assertTrue(refused.getMessage().contains("shows 1970-01-01T00:00:00Z"), refused.getMessage());
    assertTrue(Files.notExists(data));
  }

  @Test
  void theNodeIsAloneAndItsLogContinuesAfterTheState() throws Exception {
    Path data = place.resolve("n1");
    NewCluster made = make(data, 0);
    assertEquals(NOW_MILLIS * 1_000 + 1, made.revision());
    assertEquals(1L << 41, made.index());
    assertEquals(2, new EntryId(1, made.index()).epoch(), "peers compare epochs by the index");
    try (DataDirectory directory = reopened(data);
        SnapshotFiles snapshots =
            SnapshotFiles.open(
                new LocalSnapshotDirectory(directory.snapshots(), Disk.LOCAL), damaged -> {})) {
      assertEquals(made.cluster(), directory.identity().cluster());
      assertEquals(List.of(N1), List.copyOf(directory.identity().members().keySet()));
      SnapshotMeta meta = snapshots.newest();
      assertEquals(new Membership(List.of(N1)), meta.membership());
      assertEquals(made.index(), meta.last().index());
      assertTrue(meta.last().term() > 7);
      assertEquals(new HardState(meta.last().term(), null), directory.hardState().load());
      assertEquals(made.revision(), KvSnapshot.read(snapshots.open()).revision());
      try (SegmentedJournal log =
          SegmentedJournal.open(
              new FileSegmentStore(directory.log(), Disk.LOCAL),
              JournalOptions.of(directory),
              Runnable::run,
              System::nanoTime)) {
        assertEquals(meta.last(), log.last());
      }
    }
  }

  @Test
  void emptyLogTakesLessSpaceThanOneFullSegment() throws Exception {
    Path data = place.resolve("n1");
    make(data, 0);
    try (DataDirectory directory = reopened(data);
        Stream<Path> files = Files.walk(directory.log())) {
      long bytes = files.mapToLong(file -> file.toFile().length()).sum();
      assertTrue(bytes < JournalOptions.of(directory).segmentBytes(), bytes + " bytes");
    }
  }

  private static DataDirectory reopened(Path data) throws Exception {
    return DataDirectory.open(data, N1, () -> StorageId.generate(new SecureRandom()), Disk.LOCAL);
  }

  @Test
  void eachDirectoryIsANewClusterAndMustBeEmpty() throws Exception {
    NewCluster first = make(place.resolve("a"), 0);
    NewCluster second = make(place.resolve("b"), first.revision());
    assertNotEquals(first.cluster(), second.cluster());
    assertTrue(second.revision() > first.revision() + (1L << 40));
    StartupException again =
        assertThrows(StartupException.class, () -> make(place.resolve("a"), 0));
    assertEquals(ExitCode.DATA_REFUSED, again.exitCode());
    assertTrue(again.getMessage().contains("is not empty"), again.getMessage());
    StartupException late =
        assertThrows(StartupException.class, () -> make(place.resolve("c"), 1L << 53));
    assertEquals(ExitCode.USAGE, late.exitCode());
    assertTrue(Files.notExists(place.resolve("c")));
  }

  @Test
  void restoredClusterSucceedsTheOneToWhichTheDirectoryBelonged() throws Exception {
    ClusterId old = new ClusterId("0123456789abcdef".repeat(2));
    Files.writeString(place.resolve(".n1.cluster"), old + "\n");
    assertTrue(make(place.resolve("n1"), 0).cluster().succeeds(old));
    Files.writeString(place.resolve(".n2.cluster"), "damaged\n");
    assertFalse(make(place.resolve("n2"), 0).cluster().succeeds(old));
  }

  /** A directory has a term but no cluster only after a crash during a restore. */
  @Test
  void aNodeDoesNotStartAfterAnIncompleteRestore() throws Exception {
    Path data = place.resolve("n1");
    try (DataDirectory directory = reopened(data)) {
      directory.hardState().save(new HardState(1 << 21, null));
    }
    StartupException refused =
        assertThrows(StartupException.class, () -> NodeProcess.start(config(data)));
    assertEquals(ExitCode.DATA_REFUSED, refused.exitCode());
    assertTrue(refused.getMessage().contains("holds an incomplete restore"));
  }

  @Test
  void otherFoundersRejectIt() throws Exception {
    Path data = place.resolve("n1");
    make(data, 0);
    TreeSet<NodeId> three = new TreeSet<>(List.of(N1, new NodeId("n2"), new NodeId("n3")));
    NodeId n2 = new NodeId("n2");
    Identity empty = Identity.empty(n2, StorageId.generate(new SecureRandom()));
    try (DataDirectory directory = reopened(data)) {
      TreeMap<NodeId, Introduction> heard = new TreeMap<>();
      heard.put(N1, Introductions.of(directory.identity()));
      FirstStart decision = FirstStart.decide(empty, three, heard);
      assertTrue(decision instanceof FirstStart.Refuse, decision::toString);
    }
  }

  private static NodeConfig config(Path data) {
    TreeMap<NodeId, PeerAddress> cluster = new TreeMap<>();
    cluster.put(N1, new PeerAddress("127.0.0.1", 8500));
    return NodeConfig.small(
        N1,
        data,
        new Address("127.0.0.1", 8400),
        cluster.get(N1),
        cluster,
        Journal.FILE,
        null,
        null);
  }
}
