package io.lockstep.raft.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.storage.Disk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a store frees the space of deleted segments. */
class SegmentRemoverTest {
  private static final int SEGMENT_BYTES = 3 * SegmentRemover.STEP_BYTES;

  @TempDir private Path root;
  @TempDir private Path elsewhere;
  private final List<Runnable> background = new ArrayList<>();
  private SegmentStore store;
  private Path removed;

  @BeforeEach
  void deleteASegment() throws IOException {
    store = new FileSegmentStore(root, Disk.LOCAL);
    store.create(1, SEGMENT_BYTES).close();
    store.delete(1, background::add);
    removed = root.resolve("0000000001.new");
  }

  @Test
  void theBackgroundThreadTruncatesTheFileAndThenDeletesIt() throws IOException {
    try (FileChannel records = FileChannel.open(removed.resolve("records"))) {
      assertEquals(SEGMENT_BYTES, records.size());
      background.forEach(Runnable::run);
      assertEquals(SegmentRemover.STEP_BYTES, records.size());
    }
    assertFalse(Files.exists(removed));
  }

  @Test
  void aNewSegmentGetsTheSpaceAtOnce() throws IOException {
    try (FileChannel records = FileChannel.open(removed.resolve("records"))) {
      store.create(2, JournalOptions.BLOCK_BYTES_MIN).close();
      assertEquals(SEGMENT_BYTES, records.size(), "there were no steps");
    }
    assertFalse(Files.exists(removed));
  }

  @Test
  void closingFreesTheSpace() throws IOException {
    store.close();
    assertFalse(Files.exists(removed));
  }

  @Test
  void aStartAfterACrashDoesNotFindTheSegment() throws IOException {
    assertEquals(0, new FileSegmentStore(root, Disk.LOCAL).list().length);
    assertFalse(Files.exists(removed));
  }

  @Test
  void aHardLinkKeepsItsContents() throws IOException {
    Path link = Files.createLink(elsewhere.resolve("copy"), removed.resolve("records"));
    background.forEach(Runnable::run);
    assertEquals(SEGMENT_BYTES, Files.size(link));
    assertFalse(Files.exists(removed));
  }

  @Test
  void theNextCreationReportsAFailedDeletion() throws IOException {
    Files.createDirectories(removed.resolve("not").resolve("empty"));
    background.forEach(Runnable::run);
    assertThrows(IOException.class, () -> store.create(2, JournalOptions.BLOCK_BYTES_MIN));
  }

  @Test
  void compactionLeavesTheFilesToTheBackgroundThread() throws IOException {
    JournalOptions options =
        new JournalOptions(Bytes.utf8("owner"), 64 << 10, 64 << 10, 4 << 10, true);
    try (SegmentedJournal journal =
        SegmentedJournal.open(
            new FileSegmentStore(elsewhere, Disk.LOCAL), options, background::add, () -> 0)) {
      journal.append(JournalFixture.entries(1, 200, 1, 1000));
      journal.compactTo(200);
      assertTrue(hasRemovedSegments());
      background.forEach(Runnable::run);
      assertFalse(hasRemovedSegments());
    }
  }

  private boolean hasRemovedSegments() throws IOException {
    try (Stream<Path> directories = Files.list(elsewhere)) {
      return directories.anyMatch(directory -> directory.toString().endsWith(".new"));
    }
  }
}
