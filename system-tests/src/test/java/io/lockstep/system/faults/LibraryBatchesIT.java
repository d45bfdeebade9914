package io.lockstep.system.faults;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Lockstep;
import io.lockstep.conformance.FaultProxy;
import io.lockstep.raft.sim.check.Violation;
import io.lockstep.system.faults.LibraryThreads.Work;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Java library sends batches to real nodes, and the checkers see the result of each call. */
class LibraryBatchesIT {
  private static final int KILLS = Integer.getInteger("kills", 2);
  private static final int CUTS_BETWEEN_KILLS = 5;

  private static final PlantedBug SWAPPED_RESULTS =
      new PlantedBug(
          Path.of("../http-api/src/main/java/io/lockstep/http/batch/CallChannel.java"),
          "field(\"index\", index)",
          "field(\"index\", index < 2 ? 1 - index : index)");

  private static FaultProxy proxyFor(LocalCluster cluster) throws IOException {
    return FaultProxy.start(cluster.nodes.stream().map(node -> node.uri("")).toList());
  }

  private static Lockstep connect(FaultProxy proxy) {
    return Lockstep.builder()
        .environment(Map.of())
        .endpoints(proxy.endpoints().stream().map(URI::toString).toList())
        .timeout(Duration.ofSeconds(30))
        .withoutLogging()
        .build();
  }

  private static void awaitBatches(FaultProxy proxy, int more) {
    int goal = proxy.batches() + more;
    Awaitility.await(more + " further batches")
        .atMost(Duration.ofMinutes(2))
        .until(() -> proxy.batches() >= goal);
  }

  @Test
  void callsKeepTheirGuaranteesThroughKilledLeadersAndLostResponses(@TempDir Path folder)
      throws Exception {
    try (LocalCluster cluster = LocalCluster.started(3, folder);
        FaultProxy proxy = proxyFor(cluster);
        Lockstep client = connect(proxy);
        LibraryThreads threads = new LibraryThreads(client, Work.KEYS_COUNTERS_AND_LOCKS)) {
      for (int kill = 0; kill < KILLS; kill++) {
        for (int cut = 0; cut < CUTS_BETWEEN_KILLS; cut++) {
          awaitBatches(proxy, 10);
          proxy.disconnect();
        }
        awaitBatches(proxy, 10);
        TestNodeProcess leader = cluster.leader();
        leader.kill9();
        threads.awaitCalls(200);
        leader.start().awaitReady(Duration.ofMinutes(2));
      }

      threads.check();
      assertTrue(client.statistics().failedAttempts() > 0, "no fault has reached a call");
    }
  }

  @Test
  void checkerFindsANodeThatSwapsTwoResults(@TempDir Path folder) throws Exception {
    try (LocalCluster cluster = LocalCluster.of(1, folder)) {
      SWAPPED_RESULTS.plantIn(cluster.nodes.getFirst(), folder);
      cluster.startAll();
      try (FaultProxy proxy = proxyFor(cluster);
          Lockstep client = connect(proxy);
          LibraryThreads threads = new LibraryThreads(client, Work.KEYS)) {
        awaitBatches(proxy, 100);

        Violation found = assertThrows(Violation.class, threads::check);
        assertTrue(found.getMessage().contains("linearizable"), found.getMessage());
      }
    }
  }
}
