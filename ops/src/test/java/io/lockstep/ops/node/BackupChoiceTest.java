package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.TestMachine;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.ops.config.StartupException;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.MemberInfo;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.identity.ClusterId;
import io.lockstep.raft.storage.BackupLabel;
import io.lockstep.raft.storage.Disk;
import io.lockstep.raft.storage.LocalSnapshotDirectory;
import io.lockstep.raft.storage.SnapshotFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The backup that {@code restore} takes from a folder. */
class BackupChoiceTest {
  private static final String A = "a".repeat(32);
  private static final String B = "b".repeat(32);
  private static final NodeId N1 = new NodeId("n1");
  private static final long RESTORED_TERM = 2 << 20;

  @TempDir private Path folder;
  private TestMachine machine = TestMachine.newest();
  private final List<String> warnings = new ArrayList<>();

  /** The address of the member in the next backups; empty for backups without a label. */
  private String address = "";

  private static Instant at(String time) {
    return Instant.parse("2026-12-30T" + time + ":00Z");
  }

  /** Writes the backup of an hourly schedule that was taken at this time. */
  private Path backup(String cluster, long term, String time) throws IOException {
    machine.leaderWallMillis = at(time).toEpochMilli();
    machine.apply(TestMachine.put("time", time));
    Path work = Files.createTempDirectory(folder, "work");
    EntryId last = new EntryId(term, machine.view().appliedIndex());
    SnapshotMeta meta = new SnapshotMeta(last, machine.now, new Membership(List.of(N1)));
    if (!address.isEmpty()) {
      MemberInfo member = new MemberInfo(N1, "disk-" + cluster, address, "");
      meta = new BackupLabel(cluster, at(time).toEpochMilli()).addTo(meta, List.of(member));
    }
    try (SnapshotFiles files =
        SnapshotFiles.open(new LocalSnapshotDirectory(work, Disk.LOCAL), damaged -> {})) {
      files.save(meta, (KvSnapshot) machine.machine.snapshot());
    }
    String period = "20261230T" + time.substring(0, 2) + "0000Z";
    try (Stream<Path> written = Files.list(work)) {
      return Files.move(
          written.findFirst().orElseThrow(),
          folder.resolve("lockstep-default-" + cluster + "-" + period + ".backup"));
    }
  }

  private Path choose(@Nullable String before, @Nullable String cluster) throws StartupException {
    return new BackupChoice(
            before == null ? null : at(before),
            cluster == null ? null : new ClusterId(cluster),
            warnings::add)
        .in(folder, BackupChoice.Access.OF_NEWEST)
        .file();
  }

  /** Like a real member, this one publishes a key of its own. */
  private void startCluster(String letter) {
    machine = TestMachine.newest();
    machine.apply(new Command.PublishKey(N1, TestMachine.b(letter.repeat(32))));
  }

  private String refusal() {
    return assertThrows(StartupException.class, () -> choose(null, null)).getMessage();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "n1:8500"})
  void olderBackupOfATrialWithAGreaterTermIsListedAndNotChosen(String labeled) throws Exception {
    address = labeled;
    startCluster("b");
    Path trial = Files.move(backup(B, 9, "10:00"), folder.resolve("nightly.backup"));
    startCluster("a");
    Path production = backup(A, 1, "11:00");

    String refusal = refusal();
    String origin = labeled.isEmpty() ? "unknown (n1)" : B + " (n1=n1:8500)";
    String line = at("10:00") + "  " + Files.size(trial) + " bytes  nightly.backup  cluster ";
    assertTrue(refusal.replace(",", "").contains(line + origin), refusal);
    assertTrue(refusal.contains(production.getFileName() + "  cluster " + A), refusal);
    assertEquals(production, choose(null, A));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "n1:8500"})
  void renamedBackupAfterARestoreIsChosenUnlessTheOldClusterWentOn(String labeled)
      throws Exception {
    address = labeled;
    startCluster("a");
    TestMachine old = machine;
    Path before = Files.move(backup(A, 1, "10:00"), folder.resolve("before"));
    startCluster("b");
    Path after = Files.move(backup(B, RESTORED_TERM, "11:00"), folder.resolve("after"));

    assertEquals(after, choose(null, null));
    assertEquals(labeled.isEmpty() ? 1 : 0, warnings.size(), warnings::toString);
    assertEquals(before, choose("10:30", null));

    machine = old;
    Files.move(backup(A, 1, "12:00"), folder.resolve("beside"));
    assertTrue(refusal().contains("not certain"), this::refusal);
  }

  @Test
  void backupsWithoutLabelAndNameAreOrderedOnlyIfTheyShareAKey() throws Exception {
    startCluster("a");
    Files.move(backup(A, 1, "10:00"), folder.resolve("2"));
    assertEquals(Files.move(backup(A, 1, "11:00"), folder.resolve("1")), choose(null, null));
    startCluster("b");
    Files.move(backup(B, 2, "12:00"), folder.resolve("3"));
    assertTrue(refusal().endsWith("Name a file"), this::refusal);
  }

  @Test
  void restoredClusterAtOtherAddressesIsChosenOnlyIfItsIdNamesThePredecessor() throws Exception {
    address = "production:8500";
    backup(A, 1, "10:00");
    address = "drill:8500";
    Path drill = backup(B, RESTORED_TERM, "11:00");
    assertTrue(refusal().contains("n1=drill:8500"), this::refusal);
    Files.delete(drill);
    String successor = new ClusterId(B).asSuccessorOf(new ClusterId(A)).text();
    assertEquals(backup(successor, RESTORED_TERM, "11:00"), choose(null, null));
  }

  @Test
  void copiesOfOneClusterWithDifferentLogsNeedAChoice() throws Exception {
    backup(A, 9, "10:00");
    backup(A, 1, "11:00");
    assertTrue(refusal().contains("not certain"), this::refusal);
  }

  @Test
  void newestIntactBackupIsChosenAndTheDamagedOneIsNamed() throws Exception {
    backup(A, 1, "10:00");
    Path intact = backup(A, 1, "11:00");
    Path cut = backup(A, 1, "12:00");
    Files.write(cut, Arrays.copyOf(Files.readAllBytes(cut), (int) Files.size(cut) - 1));
    Files.move(backup(A, 1, "13:00"), folder.resolve(".lockstep-1.partial"));
    Files.writeString(folder.resolve("README"), "text");

    assertEquals(intact, choose(null, null));
    assertEquals(1, warnings.size(), warnings::toString);
    assertTrue(warnings.getFirst().startsWith("skipped " + cut.getFileName()));
  }

  @Test
  void logOrdersTheBackupsWhateverTheClockAndTheNamesSay() throws Exception {
    startCluster("a");
    backup(A, 1, "23:00");
    Path later = Files.move(backup(A, 2, "10:00"), folder.resolve("by hand"));
    assertEquals(later, choose(null, null));
  }

  @Test
  void beforeUsesTheTimeOfTheStateAndNotThatOfItsPeriod() throws Exception {
    Path early = backup(A, 1, "10:00");
    Path late = backup(A, 1, "11:30");
    assertEquals(early, choose("11:10", null));
    assertEquals(late, choose("11:31", null));
    String refusal = assertThrows(StartupException.class, () -> choose("10:00", null)).getMessage();
    assertTrue(String.valueOf(refusal).contains("has no intact backup from before"), refusal);
  }

  @Test
  void clusterThatHasReplacedAnotherIsChosen() throws Exception {
    backup(B, 1, "10:00");
    assertEquals(backup(A, RESTORED_TERM, "11:00"), choose(null, null));
  }

  @Test
  void backupOfAReplacedClusterContinuesAboveTheSuccessor() throws Exception {
    Path old = backup(B, 1, "10:00");
    backup(A, RESTORED_TERM, "11:00");
    backup(A, RESTORED_TERM, "12:00");

    BackupChoice.Chosen chosen =
        new BackupChoice(at("10:30"), null, warnings::add)
            .in(folder, BackupChoice.Access.OF_NEWEST);

    assertEquals(old, chosen.file());
    assertEquals(machine.view().revision(), chosen.above());
    assertEquals(RESTORED_TERM, chosen.backup().term());
    assertEquals(List.of(), warnings);
    assertEquals(
        0,
        new BackupChoice(at("11:30"), null, warnings::add)
            .in(folder, BackupChoice.Access.OF_NEWEST)
            .above());
  }

  @Test
  void successorWithoutAnIntactBackupIsSkippedWithAWarning() throws Exception {
    Path old = backup(B, 1, "10:00");
    Path cut = backup(A, RESTORED_TERM, "11:00");
    Files.write(cut, Arrays.copyOf(Files.readAllBytes(cut), (int) Files.size(cut) - 1));

    assertEquals(old, choose(null, null));
    assertTrue(warnings.getLast().startsWith("skipped " + cut.getFileName()), warnings::toString);
  }

  @Test
  void clustersThatRanSideBySideNeedAChoice() throws Exception {
    backup(A, RESTORED_TERM, "10:00");
    Path ofB = backup(B, 1, "11:00");
    String refusal = assertThrows(StartupException.class, () -> choose(null, null)).getMessage();
    assertTrue(String.valueOf(refusal).endsWith("--from-cluster: " + A + ", " + B), refusal);
    assertEquals(ofB, choose(null, B));
  }

  @Test
  void rightsComeFromTheNewestIntactBackup() throws Exception {
    backup(A, 1, "10:00");
    backup(A, 1, "11:00");
    Path intact = backup(A, 1, "12:00");
    Path cut = backup(A, 1, "13:00");
    Files.write(cut, Arrays.copyOf(Files.readAllBytes(cut), (int) Files.size(cut) - 1));

    BackupChoice choice = new BackupChoice(at("10:30"), null, warnings::add);

    BackupAccess access = choice.in(folder, BackupChoice.Access.OF_NEWEST).newerAccess();
    assertEquals(intact, Objects.requireNonNull(access).file());
    assertNull(choice.in(folder, BackupChoice.Access.OF_CHOSEN).newerAccess());
  }
}
