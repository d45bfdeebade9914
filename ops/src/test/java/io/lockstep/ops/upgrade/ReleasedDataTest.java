package io.lockstep.ops.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.lockstep.ops.config.Address;
import io.lockstep.ops.config.ClientRules;
import io.lockstep.ops.config.NodeConfig;
import io.lockstep.ops.config.NodeConfig.Journal;
import io.lockstep.ops.config.NodeConfig.Timing;
import io.lockstep.ops.node.BackupReader;
import io.lockstep.ops.node.NewCluster;
import io.lockstep.ops.node.NodeProcess;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.peer.PeerAddress;
import io.lockstep.raft.peer.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * This version opens data of the first release, and returns the same responses. {@link
 * ReleasedDataMain} created the files; the README next to them describes how.
 */
@Execution(ExecutionMode.CONCURRENT)
class ReleasedDataTest {
  static final NodeId N1 = new NodeId("n1");
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"chronicle-stopped", "chronicle-killed", "file-stopped", "file-killed"})
  void dataDirectoryOfTheFirstReleaseGivesTheSameAnswers(String name) throws Exception {
    Path data = directory.resolve("n1");
    try (InputStream zip = resource(name + ".zip")) {
      PackedDirectory.unpack(zip, data);
    }
    assertSameAnswers(data, Journal.named(name.substring(0, name.indexOf('-'))), name);
  }

  @Test
  void aBackupOfTheFirstReleaseGivesTheSameResponses() throws Exception {
    Path backup = directory.resolve("backup");
    try (InputStream in = resource("state.backup")) {
      Files.copy(in, backup);
    }
    Path data = directory.resolve("n1");
    NewCluster.make(data, N1, Journal.CHRONICLE, BackupReader.read(backup), 0);
    assertSameAnswers(data, Journal.CHRONICLE, "state.backup");
  }

  static InputStream resource(String name) {
    InputStream found = ReleasedDataTest.class.getResourceAsStream("/released/first/" + name);
    assertNotNull(found, name);
    return found;
  }

  private static void assertSameAnswers(Path data, Journal journal, String name) throws Exception {
    NodeConfig config = config(data, journal);
    NodeProcess node = NodeProcess.start(config);
    try (Client client = new Client(config.client().port())) {
      List<String> recorded = recorded(name);
      AtomicReference<List<String>> differences = new AtomicReference<>(List.of("not asked"));
      // Waiters that were connected to the previous process are removed shortly after the start.
      try {
        Awaitility.await()
            .atMost(PATIENCE)
            .pollDelay(Duration.ZERO)
            .pollInterval(Duration.ofMillis(250))
            .until(
                () -> {
                  differences.set(RecordedReads.differences(client, recorded));
                  return differences.get().isEmpty();
                });
      } catch (ConditionTimeoutException late) {
        assertEquals("", String.join("\n", differences.get()), late.getMessage());
      }
    } finally {
      node.stop();
    }
  }

  private static List<String> recorded(String name) throws IOException {
    try (InputStream in = resource(name + ".txt")) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }

  static NodeConfig config(Path data, Journal journal) {
    PeerAddress peer = PeerAddress.parse("127.0.0.1:" + Ports.free());
    TreeMap<NodeId, PeerAddress> cluster = new TreeMap<>();
    cluster.put(N1, peer);
    return new NodeConfig(
        N1,
        data,
        Address.parse("127.0.0.1:" + Ports.free()),
        peer,
        cluster,
        journal,
        12,
        50_000,
        Timing.LAN,
        64 << 20,
        null,
        URI.create(ReleasedDataMain.CLIENT_URL),
        ClientRules.DEFAULT,
        null,
        null,
        null,
        null,
        null);
  }
}
