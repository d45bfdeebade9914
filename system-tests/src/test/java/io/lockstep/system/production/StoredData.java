package io.lockstep.system.production;

import io.lockstep.system.harness.Figures;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.TestNodeProcess;
import java.time.Duration;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.awaitility.Awaitility;

/** Fills and empties the state of a test bed between disturbances. */
final class StoredData {
  private static final int VALUES = 50;

  private StoredData() {}

  /** Leaves only the empty root of the application's tree, and little history. */
  static void clear(TestBed bed) throws Exception {
    ZooKeeper client = bed.application.zookeeper(Endpoint.of(bed.cluster.leader()));
    try {
      if (client.exists("/app", false) == null) {
        client.create("/app", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      }
      for (String child : client.getChildren("/app", false)) {
        try {
          client.delete("/app/" + child, -1);
        } catch (KeeperException.NoNodeException expected) {
          // The session of an ephemeral node has ended meanwhile.
        }
      }
    } finally {
      client.close();
    }
    bed.administer("DELETE", "/v1/kv/?prefix&all=true", "");
    compact(bed);
  }

  /** Writes 20 MB, on links without a limit. */
  static void fill(TestBed bed) {
    bed.links.removeLimits();
    HttpStore store = bed.application.http(Endpoint.of(bed.cluster.leader()), TestBed.BOUND);
    byte[] value = Floods.value(Floods.LARGE_BYTES);
    try {
      for (int i = 0; i < VALUES; i++) {
        String name = "stored-" + i;
        Awaitility.await(name)
            .atMost(Program.BOUND)
            .pollDelay(Duration.ZERO)
            .until(() -> store.put(name, value) == Outcome.DONE);
      }
    } finally {
      store.close();
    }
    bed.links.limitEachLink(bed.settings.bandwidth());
  }

  /**
   * Overwrites the 20 MB until the leader has taken two snapshots. The last one then holds no
   * earlier data, and the start of the log is deleted.
   */
  static void fillSnapshot(TestBed bed) {
    TestNodeProcess leader = bed.cluster.leader();
    for (int snapshot = 0; snapshot < 2; snapshot++) {
      long before = Figures.of(leader, "lockstep_snapshot_index");
      // A snapshot is due after 64 MiB of entries, and after as many bytes as the last one has.
      long dueBytes = Math.max(64 << 20, Figures.of(leader, "lockstep_snapshot_bytes"));
      for (long written = 0; written <= dueBytes; written += (long) VALUES * Floods.LARGE_BYTES) {
        fill(bed);
        compact(bed);
      }
      Awaitility.await("a snapshot")
          .atMost(Program.BOUND)
          .pollInterval(Duration.ofMillis(500))
          .until(() -> Figures.of(leader, "lockstep_snapshot_index") > before);
    }
  }

  /** Sets the quota of the cluster, and returns the one before. */
  static long setQuota(TestBed bed, long bytes) {
    long before = bed.administer("GET", "/v1/cluster/limits", "").number("quota_bytes");
    bed.administer("POST", "/v1/cluster/limits", "{\"quota_bytes\":" + bytes + "}");
    return before;
  }

  /** Lowers the quota for a moment, because recent history stays as far as it fits into it. */
  private static void compact(TestBed bed) {
    long revision = bed.administer("PUT", "/v1/kv/compacted", "x").number("mod_revision");
    long usual = setQuota(bed, 4 << 20);
    bed.administer("DELETE", "/v1/cluster/history?before_revision=" + revision, "");
    setQuota(bed, usual);
  }
}
