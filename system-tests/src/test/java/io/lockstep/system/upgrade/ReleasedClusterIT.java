package io.lockstep.system.upgrade;

import static io.lockstep.system.upgrade.FullClusterMain.RELEASE;
import static io.lockstep.system.upgrade.FullClusterMain.TAIL_KEY;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.kv.command.Level;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three members of an old release start with this version, raise their quota and their level, and
 * agree on the whole data. {@code n1} has a late snapshot and an uncommitted write, {@code n2} has
 * no snapshot, and {@code n3} lags behind an early one. So {@code n2} replays the entries whose
 * results {@code n1} has from the release, and the hashes differ if an old rule has changed.
 */
class ReleasedClusterIT {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  @TempDir private Path directory;

  /** The election decides whether the uncommitted write stays. */
  @Test
  void membersThatStartTogetherAgreeOnTheWholeData() throws Exception {
    try (LocalCluster cluster = unpack()) {
      cluster.startAll();

      TestNodeProcess n1 = cluster.nodes.getFirst();
      String administrator = credentials().administrator();
      try (Client client = new Client(n1.clientPort, n1.zookeeperPort())) {
        boolean keepsTail = client.with(administrator).send("GET", TAIL_KEY, "").status() == 200;
        RecordedData data = migratedData(n1, keepsTail);
        assertWhole(data, Level.OLDEST_SERVED, cluster.nodes);

        data.administrator(client).post("/v1/cluster:upgrade", "");

        assertWhole(data, Level.NEWEST, cluster.nodes);
        data.assertWorks(client, /* restored= */ false);
        awaitEqualHashes(data, cluster.nodes);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2"})
  void twoMembersMigrateAndServeAndTheThirdCatchesUp(String absent) throws Exception {
    boolean keepsTail = !absent.equals("n1");
    try (LocalCluster cluster = unpack()) {
      TestNodeProcess late =
          cluster.nodes.stream().filter(node -> node.id.equals(absent)).findFirst().orElseThrow();
      List<TestNodeProcess> present = cluster.except(late);
      for (TestNodeProcess node : present) {
        node.start();
      }
      present.forEach(node -> node.awaitReady(PATIENCE));
      RecordedData data = migratedData(present.getFirst(), keepsTail);
      assertWhole(data, Level.OLDEST_SERVED, present);

      late.start().awaitReady(PATIENCE);

      assertWhole(data, Level.OLDEST_SERVED, cluster.nodes);
      try (Client client = new Client(late.clientPort, late.zookeeperPort())) {
        data.assertWorks(client, /* restored= */ false);
      }
      awaitEqualHashes(data, cluster.nodes);
    }
  }

  private LocalCluster unpack() throws IOException {
    LocalCluster cluster = LocalCluster.of(3, directory);
    for (TestNodeProcess node : cluster.nodes) {
      FullClusterMain.configure(node);
      try (InputStream zip = RELEASE.open("cluster-" + node.id + ".zip")) {
        PackedDirectory.unpack(zip, node.data);
      }
    }
    return cluster;
  }

  private static Credentials credentials() throws IOException {
    return Credentials.of(RELEASE, "cluster");
  }

  private static RecordedData migratedData(TestNodeProcess node, boolean keepsTail)
      throws IOException {
    String name = keepsTail ? "cluster-with-tail" : "cluster-without-tail";
    RecordedData data = RecordedData.of(RELEASE, credentials(), name);
    return data.withQuotaRaisedTo(status(data, node).requiredAt("/state/quota_bytes").asLong());
  }

  private static void assertWhole(RecordedData data, int level, List<TestNodeProcess> nodes) {
    awaitEqualHashes(data, nodes);
    for (TestNodeProcess node : nodes) {
      try (Client client = new Client(node.clientPort)) {
        data.assertWholeAt(level, client);
      }
    }
  }

  private static void awaitEqualHashes(RecordedData data, List<TestNodeProcess> nodes) {
    List<JsonNode> pages =
        Awaitility.await("the same applied index")
            .atMost(PATIENCE)
            .until(
                () -> nodes.stream().map(node -> status(data, node)).toList(),
                all -> distinct(all, "/applied_index").size() == 1);
    List<String> hashes = distinct(pages, "/state/state_hash");
    assertEquals(1, hashes.size(), () -> "the states differ: " + hashes);
  }

  private static List<String> distinct(List<JsonNode> pages, String pointer) {
    return pages.stream().map(page -> page.requiredAt(pointer).asText()).distinct().toList();
  }

  private static JsonNode status(RecordedData data, TestNodeProcess node) {
    try (Client client = new Client(node.clientPort)) {
      return data.status(client);
    }
  }
}
