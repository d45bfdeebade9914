package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * Creates the files that {@link ReleasedClusterIT} and {@link KilledMigrationIT} read: three
 * members whose logs differ, and a lone node. In both, the quota is so full that the state exceeds
 * it from level 7 on. The argument is the folder for the files.
 */
public final class FullClusterMain {
  /** The last release whose quota omits labels. */
  static final Release RELEASE = Release.SIXTH;

  /** The read of the key that only the log of {@code n1} has. */
  static final String TAIL_KEY = "/v1/kv/uncommitted";

  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String LARGE_VALUE = "x".repeat(500_000);

  /** With so many large values, a quarter of the quota holds the history of all later writes. */
  private static final int LARGE_VALUES = 16;

  private static final int LEASES_WITH_LABELS = 50;

  /** Room for a few keys, but not for the labels. */
  private static final int FREE_BYTES = 4_096;

  private final Path out;
  private final List<String> reads = new ArrayList<>(List.of(TAIL_KEY));

  private FullClusterMain(Path out) {
    this.out = out;
  }

  public static void main(String[] arguments) throws Exception {
    Path out = Path.of(arguments[0]);
    new FullClusterMain(out).writeLoneNode();
    new FullClusterMain(out).writeThreeMembers();
    ReleasedDataMain.compress(out);
  }

  /** Call before the start. Sets the options that the recorded directories need. */
  static void configure(TestNodeProcess node) {
    SixthLevelState.serveOn(TeamTree.serveOn(node))
        .argument("--client-url", "http://" + node.id + ".example:8400")
        .argument("--journal", node.id.equals("n2") ? "chronicle" : "file");
  }

  private static LocalCluster membersOfTheRelease(int size) throws IOException {
    LocalCluster cluster = LocalCluster.of(size, Files.createTempDirectory("released-data"));
    for (TestNodeProcess node : cluster.nodes) {
      configure(node.release(RELEASE).argument("--quota-mib", "64"));
    }
    return cluster;
  }

  private void writeLoneNode() throws Exception {
    try (LocalCluster cluster = membersOfTheRelease(1)) {
      TestNodeProcess node = cluster.nodes.getFirst();
      cluster.startAll();
      String root = Credentials.enforceWithAdministrator(node.data);
      new Credentials(root, List.of(fill(node, root))).write(out.resolve("full.json"));
      node.kill9();
      PackedDirectory.pack(node.data, out.resolve("full.zip"));
      cluster.startAll();
      record(node, root, "full.txt");
    }
  }

  private void writeThreeMembers() throws Exception {
    String root;
    try (LocalCluster cluster = membersOfTheRelease(3)) {
      TestNodeProcess n1 = cluster.nodes.get(0).argument("--snapshot-entries", "100");
      TestNodeProcess n2 = cluster.nodes.get(1);
      TestNodeProcess n3 = cluster.nodes.get(2).argument("--snapshot-entries", "100");
      cluster.startAll();
      Http.send("POST", n1.uri("/v1/cluster:transfer-leadership"), "{\"to\":\"n1\"}", PATIENCE);
      Awaitility.await().atMost(PATIENCE).until(() -> cluster.leader() == n1);
      root = Credentials.enforceWithAdministrator(n1.data);
      try (Client client = new Client(n1.clientPort).with(root)) {
        reads.addAll(new EveryState(client, "a-").write());
        writeUntilNextSnapshot(client, n3, "x");
      }
      awaitEndOfConnectedWaiter(n1, root, "a-");
      n3.kill9();

      new Credentials(root, List.of(fill(n1, root))).write(out.resolve("cluster.json"));
      try (Client client = new Client(n1.clientPort).with(root)) {
        writeUntilNextSnapshot(client, n1, LARGE_VALUE);
        assertEquals("n1", client.expect(200, "GET", "/v1/cluster", "").text("leader"));
        n2.signal("STOP");
        Http.Answer open = client.send("PUT", TAIL_KEY, "x", "Request-Timeout", "3s");
        assertFalse(open.status() < 500 || open.notApplied(), open::toString);
      }
      n1.kill9();
      n2.kill9();
      for (TestNodeProcess node : cluster.nodes) {
        PackedDirectory.pack(node.data, out.resolve("cluster-" + node.id + ".zip"));
      }
    }
    recordWithout("n2", root, "cluster-with-tail.txt");
    recordWithout("n1", root, "cluster-without-tail.txt");
  }

  /** Writes every kind of state, lowers the quota to its size, and writes one more key. */
  private Team fill(TestNodeProcess node, String root) {
    Team team;
    try (Client client = new Client(node.clientPort, node.zookeeperPort()).with(root)) {
      for (int i = 0; i < LARGE_VALUES; i++) {
        client.expect(201, "PUT", "/v1/kv/~~large/" + i, LARGE_VALUE);
      }
      client.post("/v1/cluster/revision", "{\"at_least\":1000}"); // This empties the history.
      team = ReleasedDataMain.writeEveryState(RELEASE, client, "b-", reads);
      for (int i = 0; i < LEASES_WITH_LABELS; i++) {
        String labels = "{\"app\":\"shop\",\"pod\":\"shop-" + i + "\",\"zone\":\"a\"}";
        client.expect(201, "POST", "/v1/leases", "{\"ttl\":\"24h\",\"labels\":" + labels + "}");
      }
    }
    awaitEndOfConnectedWaiter(node, root, "b-");
    try (Client client = new Client(node.clientPort).with(root)) {
      long used = client.expect(200, "GET", "/v1/cluster", "").number("used_bytes");
      client.post("/v1/cluster/limits", "{\"quota_bytes\":" + (used + FREE_BYTES) + "}");
      client.expect(201, "PUT", "/v1/kv/fits-below-level-7", "x");
    }
    reads.addAll(ReleasedDataMain.sharedReads());
    return team;
  }

  private static void awaitEndOfConnectedWaiter(TestNodeProcess node, String root, String prefix) {
    try (Client client = new Client(node.clientPort).with(root)) {
      EveryState.awaitEndOfConnectedWaiter(client, prefix);
    }
  }

  /** Fills the log with puts that their condition refuses, so the state stays. */
  private static void writeUntilNextSnapshot(Client client, TestNodeProcess node, String value)
      throws IOException {
    List<Path> before = snapshots(node);
    while (before.containsAll(snapshots(node))) {
      client.expect(412, "PUT", "/v1/kv/absent?if_revision=1", value);
    }
  }

  private static List<Path> snapshots(TestNodeProcess node) throws IOException {
    try (Stream<Path> files = Files.list(node.data.resolve("snapshots"))) {
      return files.filter(file -> file.toString().endsWith(".snapshot")).toList();
    }
  }

  private void recordWithout(String absent, String root, String file) throws Exception {
    try (LocalCluster cluster = membersOfTheRelease(3)) {
      cluster.nodes.removeIf(node -> node.id.equals(absent));
      for (TestNodeProcess node : cluster.nodes) {
        try (InputStream zip = Files.newInputStream(out.resolve("cluster-" + node.id + ".zip"))) {
          PackedDirectory.unpack(zip, node.data);
        }
      }
      cluster.startAll();
      record(cluster.nodes.getFirst(), root, file);
    }
  }

  private void record(TestNodeProcess node, String root, String file) throws IOException {
    try (Client client = new Client(node.clientPort).with(root)) {
      client.expect(200, "GET", "/v1/kv/fits-below-level-7", "");
      RecordedReads.record(client, reads, out.resolve(file));
    }
  }
}
