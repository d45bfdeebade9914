package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.StartupException;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.identity.ClusterId;
import io.lockstep.raft.identity.Identity;
import io.lockstep.raft.identity.StorageId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterMarkerFileTest {
  private static final NodeId N1 = new NodeId("n1");

  @TempDir private Path parent;

  private static Identity member(int seed) {
    StorageId storage = StorageId.generate(new Random(seed));
    TreeMap<NodeId, StorageId> members = new TreeMap<>();
    members.put(N1, storage);
    return Identity.empty(N1, storage).join(ClusterId.formedBy(List.of(storage)), members);
  }

  @Test
  void aNodeWithoutAMarkerMayFormACluster() {
    assertDoesNotThrow(() -> ClusterMarkerFile.of(parent.resolve("n1")).allowFounding(null));
  }

  @Test
  void anEmptiedDirectoryFormsNoOtherCluster() {
    Path data = parent.resolve("n1");
    Identity member = member(1);
    ClusterMarkerFile.of(data).write(member);
    StartupException refused =
        assertThrows(StartupException.class, () -> ClusterMarkerFile.of(data).allowFounding(null));
    assertEquals(ExitCode.DATA_REFUSED, refused.exitCode());
    String cluster = String.valueOf(member.cluster());
    assertTrue(refused.getMessage().contains("--abandon-cluster " + cluster), refused.getMessage());
    assertTrue(refused.getMessage().contains("disk is mounted"), refused.getMessage());
  }

  /** The option can stay in a unit file: it has no effect on other clusters. */
  @Test
  void onlyTheNamedClusterIsAbandoned() {
    ClusterMarkerFile note = ClusterMarkerFile.of(parent.resolve("n1"));
    ClusterId first = member(1).cluster();
    note.write(member(1));
    assertDoesNotThrow(() -> note.allowFounding(first));
    note.write(member(2));
    assertThrows(StartupException.class, () -> note.allowFounding(first));
  }

  @Test
  void aNodeStartsIfItCannotWriteTheMarker() {
    Path nowhere = parent.resolve("missing").resolve("n1");
    assertDoesNotThrow(() -> ClusterMarkerFile.of(nowhere).write(member(1)));
    assertTrue(Files.notExists(nowhere.getParent()));
  }
}
