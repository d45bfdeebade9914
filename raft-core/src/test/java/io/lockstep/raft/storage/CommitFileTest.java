package io.lockstep.raft.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.identity.StorageId;
import io.lockstep.raft.spi.CommitMark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A start trusts the commit mark only if the previous start of the same directory wrote it. */
class CommitFileTest {
  private static final CommitMark MARK = new CommitMark(new EntryId(3, 70), 12, true);

  private final FailingDisk disk = FailingDisk.withoutForces();
  @TempDir private Path data;
  private Path file;

  @BeforeEach
  void save() throws IOException {
    file = data.resolve(CommitFile.NAME);
    try (DataDirectory directory = open(data)) {
      assertEquals(CommitMark.UNKNOWN, directory.commit().load());
      directory.commit().save(MARK);
    }
  }

  private DataDirectory open(Path root) throws IOException {
    return DataDirectory.open(
        root, new NodeId("n1"), () -> StorageId.generate(new SecureRandom()), disk);
  }

  private CommitMark start(Path root) throws IOException {
    try (DataDirectory directory = open(root)) {
      return directory.commit().load();
    }
  }

  @Test
  void markSurvivesStartsThatSaveNothing() throws IOException {
    assertEquals(MARK, start(data));
    assertEquals(MARK, start(data));
  }

  @Test
  void runThatIgnoresTheFileLeavesTheMarkIncomplete() throws IOException {
    byte[] before = Files.readAllBytes(file);
    start(data);
    Files.write(file, before);
    CommitMark incomplete = new CommitMark(MARK.committed(), MARK.accessIndex(), false);
    assertEquals(incomplete, start(data));
    assertEquals(incomplete, start(data));
  }

  @Test
  void alteredOrShortenedFileIsIgnored() throws IOException {
    byte[] intact = Files.readAllBytes(file);
    for (int i = 0; i < intact.length; i++) {
      byte[] altered = intact.clone();
      altered[i] ^= 1;
      Files.write(file, altered);
      assertEquals(CommitMark.UNKNOWN, start(data));
      Files.write(file, Arrays.copyOf(intact, i));
      assertEquals(CommitMark.UNKNOWN, start(data));
    }
  }

  @Test
  void fileOfAnotherDirectoryIsIgnored(@TempDir Path other) throws IOException {
    start(other);
    Files.copy(file, other.resolve(CommitFile.NAME));
    assertEquals(CommitMark.UNKNOWN, start(other));
  }

  @Test
  void fullDiskLeavesNoOutdatedMark() throws IOException {
    try (DataDirectory directory = open(data)) {
      disk.writeError = "No space left on device";
      directory.commit().save(MARK);
      directory.commit().saveForced(MARK.withAccessAtLeast(71));
      assertFalse(Files.exists(file));
      disk.writeError = null;
      directory.commit().save(MARK.withAccessAtLeast(71));
    }
    assertEquals(71, start(data).accessIndex());
  }

  @Test
  void failedForceIsAnError() throws IOException {
    try (DataDirectory directory = open(data)) {
      disk.forceError = "Input/output error";
      assertThrows(IOException.class, () -> directory.commit().saveForced(MARK));
    }
  }
}
