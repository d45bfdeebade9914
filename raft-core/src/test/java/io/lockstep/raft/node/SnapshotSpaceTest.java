package io.lockstep.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.Input;
import io.lockstep.raft.Membership;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.journal.DirectoryDisk;
import io.lockstep.raft.journal.JournalOptions;
import io.lockstep.raft.journal.SegmentedJournal;
import io.lockstep.raft.spi.LogStore.Room;
import io.lockstep.raft.spi.NoSpaceException;
import io.lockstep.raft.storage.Disk;
import io.lockstep.raft.storage.LocalSnapshotDirectory;
import io.lockstep.raft.storage.SnapshotFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** A real journal and real snapshots, in a directory with a capacity. */
@ParameterizedClass
@EnumSource(DirectoryDisk.Kind.class)
class SnapshotSpaceTest {
  private static final int MIB = 1 << 20;
  private static final int SEGMENT = 4 * MIB;
  private static final int STATE = 6 * MIB;
  private static final Bytes VALUE = Bytes.wrap(new byte[32 << 10]);
  private static final JournalOptions OPTIONS =
      new JournalOptions(Bytes.utf8("owner"), MIB, SEGMENT, 2 * VALUE.length(), true);

  @Parameter DirectoryDisk.Kind kind;
  @TempDir Path root;

  private final List<Input> reports = new ArrayList<>();
  private final Disk disk =
      new Disk() {
        @Override
        public long usableBytes(Path directory) throws IOException {
          return Math.max(0, capacity - usedBytes());
        }
      };
  private long capacity = 10 * SEGMENT + 2 * STATE;
  private long nanos;
  private SegmentedJournal log;
  private SnapshotFiles snapshots;
  private SnapshotSpace space;

  @BeforeEach
  void startWithASnapshot() throws IOException {
    open();
    limitGrowth();
    append();
    save(STATE);
  }

  @AfterEach
  void close() throws IOException {
    log.close();
  }

  @Test
  void aFullLogLeavesSpaceForTheNextSnapshot() throws IOException {
    fill();
    assertTrue(space.needsSnapshot());
    saveAndCompact(STATE);
    assertEquals(Room.AMPLE, room());
    assertFalse(space.needsSnapshot());
  }

  @Test
  void aLogLeavesSpaceForTheEntriesThatAreNotApplied() throws IOException {
    while (append()) {
      room();
    }
    saveAndCompact(STATE + log.last().index() * VALUE.length());
    assertEquals(1, log.segments());
  }

  @Test
  void aRestartLeavesTheSpaceToTheSnapshot() throws IOException {
    fill();
    long free = log.space().freeBytes();
    log.close();
    open();
    limitGrowth();
    fill();
    assertTrue(free - log.space().freeBytes() <= log.space().startBytes());
    saveAndCompact(STATE);
    assertEquals(Room.AMPLE, room());
  }

  @Test
  void aSnapshotIsDueBeforeTheLogLacksRoom() throws IOException {
    while (!space.needsSnapshot()) {
      assertTrue(appendAndApply());
    }
    int segments = log.segments();
    while (log.segments() == segments) {
      assertEquals(Room.AMPLE, room());
      appendAndApply();
    }
  }

  @Test
  void aRefusedSegmentLeavesMostOfTheCurrentOneForRenewals() throws IOException {
    while (room() == Room.AMPLE) {
      appendAndApply();
    }
    long before = log.last().index();
    fill();
    assertTrue((log.last().index() - before) * VALUE.length() > SEGMENT / 2);
  }

  @Test
  void aDiskForThreeSegmentsAndTwoSnapshotsNeverLacksRoom() throws IOException {
    capacity = 3 * log.space().segmentDiskBytes() + 2 * STATE + 3 * MIB;
    while (log.last().index() * VALUE.length() < 5 * SEGMENT) {
      appendAndApply();
      assertEquals(Room.AMPLE, room());
      if (space.needsSnapshot()) {
        saveAndCompact(STATE);
      }
    }
  }

  @Test
  void theLogTakesSpaceThatWasTooSmallForASnapshot() throws IOException {
    fill();
    long free = log.space().freeBytes();
    assertThrows(NoSpaceException.class, () -> save(free));
    space.snapshotFailed(free - 2 * MIB);
    assertEquals(Room.AMPLE, room());
    assertFalse(space.needsRetry());
  }

  @Test
  void spaceThatIsFreedAfterAFailureGoesToTheSnapshot() throws IOException {
    fillWithoutLimit();
    space.snapshotFailed(0);
    capacity = usedBytes() + STATE + 3 * MIB;
    assertEquals(Room.NONE, room());
    assertTrue(space.needsRetry());
    saveAndCompact(STATE);
    assertEquals(Room.AMPLE, room());
  }

  @Test
  void aLogThatHasFilledTheDiskDropsWhatItsSnapshotCovers() throws IOException {
    while (log.segments() < 4) {
      append();
    }
    save(STATE);
    fillWithoutLimit();
    assertTrue(reports.contains(new Input.DiskShort()));
  }

  @Test
  void aResetOnAFullDiskTakesTheSpaceOfTheOldLog() throws IOException {
    fillWithoutLimit();
    EntryId received = new EntryId(2, log.last().index() + 1);
    log.resetTo(received);
    log.close();
    open();
    assertEquals(received, log.last());
    assertEquals(Room.AMPLE, log.room());
  }

  private void open() throws IOException {
    Path segments = Files.createDirectories(root.resolve("log"));
    Path files = Files.createDirectories(root.resolve("snapshots"));
    DirectoryDisk store = new DirectoryDisk(segments, kind, disk);
    log = SegmentedJournal.open(store.open(), OPTIONS, Runnable::run, () -> nanos);
    snapshots = SnapshotFiles.open(new LocalSnapshotDirectory(files, disk), _ -> {});
  }

  private void limitGrowth() {
    space = new SnapshotSpace(log, snapshots, reports::add, () -> {});
    log.limitGrowth(space);
  }

  /** Starts on a disk whose log has left no space, as the log of release 0.10 does. */
  private void fillWithoutLimit() throws IOException {
    log.limitGrowth(() -> true);
    fill();
    capacity = usedBytes();
    log.close();
    open();
    limitGrowth();
    reports.clear();
    space.applied(log.last().index(), STATE);
    assertEquals(Room.NONE, room());
  }

  private void fill() throws IOException {
    while (appendAndApply()) {
      log.room();
    }
    assertEquals(Room.NONE, room());
  }

  private boolean append() throws IOException {
    Entry entry = new Entry(log.last().index() + 1, 1, 0, EntryKind.COMMAND, VALUE);
    return log.append(List.of(entry)) == 1;
  }

  private boolean appendAndApply() throws IOException {
    boolean appended = append();
    space.applied(log.last().index(), STATE);
    space.check();
    return appended;
  }

  /** The room after the next retry. */
  private Room room() throws IOException {
    nanos += TimeUnit.SECONDS.toNanos(1);
    space.measure();
    return log.room();
  }

  private void save(long bytes) throws IOException {
    snapshots.saveOffline(
        new SnapshotMeta(log.last(), 0, new Membership(List.of(NodeFixture.SELF))),
        sink -> {
          for (long written = 0; written < bytes; written += VALUE.length()) {
            sink.put(VALUE);
          }
        });
  }

  private void saveAndCompact(long bytes) throws IOException {
    save(bytes);
    log.compactTo(log.last().index() + 1);
  }

  private long usedBytes() throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
    }
  }
}
