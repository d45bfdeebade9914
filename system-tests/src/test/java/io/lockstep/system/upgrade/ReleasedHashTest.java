package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.SnapshotSource;
import io.lockstep.raft.storage.Disk;
import io.lockstep.raft.storage.LocalSnapshotDirectory;
import io.lockstep.raft.storage.SnapshotFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The state in the backup of each release keeps its hash. */
class ReleasedHashTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({
    "FIRST, 2111502165655546296",
    "SECOND, -7143383324527502560",
    "THIRD, -217185156092624379",
    "FOURTH, 2097451246095827020",
    "FIFTH, 2485696873755274999",
    "SIXTH, -1302943915533941884",
    "SEVENTH, 1365593057268524576"
  })
  void backupHasTheSameHashInItsReleaseAndInThisVersion(Release release, long hash)
      throws IOException {
    try (InputStream in = release.open("state.backup")) {
      Files.copy(in, directory.resolve("backup"));
    }
    List<byte[]> chunks = new ArrayList<>();
    try (SnapshotSource backup =
        SnapshotFiles.read(new LocalSnapshotDirectory(directory, Disk.LOCAL), "backup")) {
      for (Bytes chunk = backup.next(); chunk != null; chunk = backup.next()) {
        chunks.add(chunk.toArray());
      }
    }

    for (Replica replica : List.of(release.replica(), new KvReplica())) {
      replica.restore(chunks);
      assertEquals(hash, replica.hash(), replica.getClass().getSimpleName());
    }
  }
}
