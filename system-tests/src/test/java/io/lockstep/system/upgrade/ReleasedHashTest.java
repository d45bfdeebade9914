package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.SnapshotSource;
import io.lockstep.raft.storage.Disk;
import io.lockstep.raft.storage.LocalSnapshotDirectory;
import io.lockstep.raft.storage.SnapshotFiles;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The state in the backup of each release keeps its hash. */
class ReleasedHashTest {
  private static final Map<Release, Long> HASHES =
      Map.of(
          Release.FIRST, 2111502165655546296L,
          Release.SECOND, -7143383324527502560L,
          Release.THIRD, -217185156092624379L,
          Release.FOURTH, 2097451246095827020L,
          Release.FIFTH, 2485696873755274999L,
          Release.SIXTH, -1302943915533941884L,
          Release.SEVENTH, 1365593057268524576L,
          Release.EIGHTH, -1629562815363601839L,
          Release.NINTH, 7027312663588755261L,
          Release.TENTH, 1280854562589486259L);

  @TempDir private Path directory;

  @ParameterizedTest
  @EnumSource
  void backupKeepsItsHashInThisVersion(Release release) throws IOException {
    assertHash(release, new KvReplica());
  }

  @InGroup(Group.UPGRADE)
  @ParameterizedTest
  @EnumSource
  void backupHasThatHashInTheLastRelease(Release release) throws IOException {
    assertHash(release, ReleasedReplicas.create());
  }

  private void assertHash(Release release, Replica replica) throws IOException {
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

    replica.restore(chunks);
    assertEquals(HASHES.get(release), replica.hash());
  }
}
