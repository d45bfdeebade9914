package io.lockstep.system.server.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.faults.DiskFaults;
import io.lockstep.system.faults.SteadyWrites;
import io.lockstep.system.harness.BulkWrites;
import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.Figures;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.Pause;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import io.lockstep.testing.LogsError;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Contract (Durability and availability), without snapshots: a node that was stopped for a while
 * catches up from the log. A full disk stops its node, but not the cluster. {@code
 * -Dstories.rate=1000 -Dstories.seconds=60} for the full length.
 */
@Execution(ExecutionMode.SAME_THREAD)
@LogsError("the disk is full")
class FullDiskIT {
  private static final int RATE = Integer.getInteger("stories.rate", 50);
  private static final Duration AWAY = Duration.ofSeconds(Long.getLong("stories.seconds", 5));
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final String LARGE = "x".repeat(100_000);
  private static final int NO_ROOM = 2;
  private static FaultyCluster cluster;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    cluster = FaultyCluster.of(3, directory, 13);
    cluster.useDiskImages();
    // More than a minute of writes, so that a stopped node can catch up from the others' logs.
    cluster.prepareEach(node -> node.argument("--snapshot-entries", "200000"));
    cluster.start();
    // On a busy machine, nodes whose code is not compiled yet cannot keep up with a fixed rate.
    BulkWrites.write(cluster.nodes, 1_500, 10, 16);
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  /** Restarts all nodes, and waits until they are ready and have disk space. */
  @BeforeEach
  void mend() throws IOException {
    for (TestNodeProcess node : cluster.nodes) {
      cluster.disk(node).free();
    }
    cluster.local.startAll();
    cluster.nodes.forEach(FullDiskIT::awaitSpace);
  }

  /** A node is ready while its reserve lasts, so readiness does not show that it has space. */
  private static void awaitSpace(TestNodeProcess node) {
    Awaitility.await(node.id + " has disk space")
        .atMost(PATIENCE)
        .until(() -> DiskFaults.room(node) == 0);
  }

  @InGroup(Group.FAULTS)
  @Test
  void aStoppedNodeCatchesUpFromTheLog() throws Exception {
    TestNodeProcess away = cluster.some(1, cluster.local.except(cluster.leader())).getFirst();
    long had = Kv.at(away).appliedRevision();
    List<TestNodeProcess> there = cluster.local.except(away);
    try (SteadyWrites writes = new SteadyWrites(RATE, () -> there)) {
      away.kill9();
      Pause.of(AWAY);
      away.start().awaitReady(PATIENCE);
      assertEquals(List.of(), writes.stop(), () -> "no write fails\n" + cluster.local.logs());
      writes.assertNothingLost(cluster.nodes);
      assertTrue(Kv.at(there.getFirst()).appliedRevision() > had + RATE, "it had missed something");
    }
    cluster.local.awaitEqualHashes();
    assertEquals(0, Figures.of(away, "lockstep_snapshot_installed_total"));
    assertEquals(0, Figures.sum(there, "lockstep_snapshot_sent_total"));
  }

  @InGroup(Group.FAULTS)
  @Test
  void theClusterServesWhileTheDiskOfAFollowerIsFull() throws Exception {
    TestNodeProcess follower = cluster.some(1, cluster.local.except(cluster.leader())).getFirst();
    cluster.disk(follower).fill();
    int[] number = new int[1];
    Awaitility.await(follower.id + " takes nothing more")
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(5))
        .until(() -> {
          Kv.at(cluster.leader()).write("large/" + number[0]++ % 20, LARGE);
          return DiskFaults.room(follower) == NO_ROOM;
        });
    long stopped = Figures.of(follower, "lockstep_raft_flushed_index");
    long revision = 0;
    for (int i = 0; i < 20; i++) {
      revision = Kv.at(cluster.leader()).write("large/" + i, LARGE);
    }
    assertTrue(follower.alive(), follower::logTail);
    assertTrue(Kv.at(follower).appliedRevision() < revision, "the others went on without it");
    assertEquals(
        stopped, Figures.of(follower, "lockstep_raft_flushed_index"), "it acknowledged nothing");
    cluster.disk(follower).free();
    cluster.local.awaitEqualHashes();
    cluster.awaitReady();
  }

  @Test
  void aLeaderWithAFullDiskTransfersLeadership() throws Exception {
    TestNodeProcess full = cluster.leader();
    cluster.disk(full).fill();
    int[] number = new int[1];
    Awaitility.await("another one leads")
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(5))
        .until(() -> {
          Http.Answer answer = Kv.at(full).put("large/" + number[0]++ % 20, LARGE);
          boolean written = answer.status() == 200 || answer.status() == 201;
          assertTrue(written || !answer.text("outcome").isEmpty(), answer::toString);
          return !cluster.leader().id.equals(full.id);
        });
    TestNodeProcess next = cluster.leader();
    assertNotEquals(full.id, next.id);
    for (int i = 0; i < 20; i++) {
      Kv.at(next).write("large/" + i, LARGE);
    }
    assertTrue(full.alive(), full::logTail);
    cluster.disk(full).free();
    cluster.local.awaitEqualHashes();
    cluster.awaitReady();
    awaitSpace(full);
    Kv.at(full).write("large/after", LARGE);
  }
}
