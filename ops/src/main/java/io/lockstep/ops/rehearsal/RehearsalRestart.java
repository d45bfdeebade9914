package io.lockstep.ops.rehearsal;

import io.lockstep.ops.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import javax.net.SocketFactory;

/**
 * Fills a single node, and restarts it from a snapshot and the log after it.
 *
 * @param transactions the number of transactions in the snapshot; at least 100
 * @param puts the number of keys that each transaction creates
 */
record RehearsalRestart(int transactions, int puts) {
  /** Loads the classes of a restart. */
  static final RehearsalRestart SMALL = new RehearsalRestart(100, 2);

  /** Reads enough keys to make the methods of a restart hot. */
  static final RehearsalRestart LARGE = new RehearsalRestart(400, 100);

  private static final int POLLS_MAX = 200;
  private static final long POLL_MILLIS = 50;

  /** Returns the metrics of the restarted node. */
  String run(Path directory) throws IOException, InterruptedException {
    try (ReservedPorts ports = new ReservedPorts()) {
      NodeConfig config = RehearsalCluster.configs(directory, 1, null, ports).getFirst();
      return run(List.of(withEarlySnapshot(config)));
    }
  }

  private String run(List<NodeConfig> configs) throws IOException, InterruptedException {
    try (RehearsalCluster node = RehearsalCluster.start(configs);
        RehearsalClient client = connect(node)) {
      for (int i = 0; i < transactions + transactions / 2; i++) {
        RehearsalGatewayCalls.putAll(client, "rehearsal/" + i + "/", puts);
      }
      // Without a snapshot, the cache only lacks some classes. So the wait may time out.
      for (int i = 0; i < POLLS_MAX && !hasSnapshot(client.send("GET", "/metrics", "")); i++) {
        Thread.sleep(POLL_MILLIS);
      }
    }
    try (RehearsalCluster node = RehearsalCluster.start(configs);
        RehearsalClient client = connect(node)) {
      return client.send("GET", "/metrics", "");
    }
  }

  static boolean hasSnapshot(String metrics) {
    return metrics.lines().anyMatch(line -> line.matches("lockstep_snapshot_index [1-9].*"));
  }

  private static RehearsalClient connect(RehearsalCluster node) throws IOException {
    return new RehearsalClient(SocketFactory.getDefault(), node.ports().getFirst());
  }

  private NodeConfig withEarlySnapshot(NodeConfig config) {
    return new NodeConfig(
        config.id(),
        config.data(),
        config.client(),
        config.peer(),
        config.cluster(),
        config.journal(),
        config.segmentMebibytes(),
        /* snapshotEntries= */ transactions,
        config.timing(),
        config.quotaBytes(),
        config.initialAuthMode(),
        config.join(),
        config.advertised(),
        config.clients(),
        config.peerAdvertised(),
        config.abandoned(),
        config.tls(),
        config.audit(),
        config.issuer(),
        config.zone(),
        config.stallThreshold(),
        config.holdsLevel());
  }
}
