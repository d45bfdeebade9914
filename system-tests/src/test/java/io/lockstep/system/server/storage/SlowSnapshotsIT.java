package io.lockstep.system.server.storage;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.clients.cli.CliRun;
import io.lockstep.system.faults.DiskFaults;
import io.lockstep.system.faults.FaultKind.Fault;
import io.lockstep.system.harness.DiskImage;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.harness.Tools;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import io.lockstep.testing.LogsError;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A follower whose log grows faster than it writes snapshots, on the disk that the manual plans.
 */
@InGroup(Group.FAULTS)
@LogsError("the disk is full")
class SlowSnapshotsIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int SEGMENT_MIB = 12;
  private static final int QUOTA_MIB = 48;
  private static final int DISK_MIB = 16 * SEGMENT_MIB + 2 * QUOTA_MIB;
  private static final String VALUE = "x".repeat(500_000);

  /** With their history, these values need more space than a segment. */
  private static final int KEYS = 40;

  private static final int AMPLE = 0;

  @ParameterizedTest
  @CsvSource(
      useHeadersInDisplayName = true,
      value = {"journal, restarts", "chronicle, true", "file, false"})
  void fullFollowerBesideAStoppedMemberRecoversByItself(
      String journal, boolean restarts, @TempDir Path directory) throws Exception {
    Tools.require("strace", "strace");
    LocalCluster cluster = LocalCluster.of(3, directory);
    TestNodeProcess sick = cluster.nodes.getLast();
    for (TestNodeProcess node : cluster.nodes) {
      node.argument("--journal", journal)
          .argument("--timing", "wan")
          .argument("--segment-mib", "" + SEGMENT_MIB)
          .argument("--quota-mib", "" + QUOTA_MIB);
    }
    try (DiskImage _ = DiskImage.behind(sick.data, DISK_MIB);
        cluster) {
      TestNodeProcess leader = startWithFollower(cluster, sick);
      Fault hanging = DiskFaults.hangingSnapshots(sick);
      try {
        overwriteUntilFull(leader, sick);
        await("status names the follower", () -> statusNames(leader, sick));
        if (restarts) {
          sick.signal("KILL"); // The process ends when strace has let go of it.
        }
      } finally {
        hanging.heal();
      }
      if (restarts) {
        sick.awaitExit(PATIENCE);
        sick.start();
      }

      sick.awaitReady(PATIENCE);
      await("the follower has room", () -> DiskFaults.room(sick) == AMPLE);
      await("status names no disk", () -> !statusNames(leader, sick));
      for (int i = 0; i < KEYS; i++) {
        int number = i;
        await("the two members commit", () -> put(leader, number));
      }
      LocalCluster.awaitEqualHashes(List.of(leader, sick));
      await("the follower has room again", () -> DiskFaults.room(sick) == AMPLE);
    }
  }

  /** Leaves {@code follower} and a leader running, and returns the leader. */
  private static TestNodeProcess startWithFollower(LocalCluster cluster, TestNodeProcess follower)
      throws Exception {
    cluster.startAll();
    if (cluster.leader() == follower) {
      follower.kill9();
      cluster.leader();
      cluster.startAll();
    }
    TestNodeProcess leader = cluster.leader();
    for (TestNodeProcess node : cluster.except(follower)) {
      if (node != leader) {
        node.kill9();
      }
    }
    return leader;
  }

  private static void overwriteUntilFull(TestNodeProcess leader, TestNodeProcess follower) {
    AtomicBoolean isFull = new AtomicBoolean();
    for (int i = 0; !isFull.get(); i++) {
      int number = i;
      assertTrue((long) number * VALUE.length() < (long) DISK_MIB << 20, "the log keeps growing");
      await(
          "a write ends, or the disk is full",
          () -> {
            boolean isWritten = put(leader, number);
            isFull.set(!isWritten && DiskFaults.room(follower) != AMPLE);
            return isWritten || isFull.get();
          });
    }
  }

  private static boolean put(TestNodeProcess node, int number) {
    String path = "/v1/kv/large/" + number % KEYS;
    int status = Http.send("PUT", node.uri(path), VALUE, PATIENCE).status();
    return status == 200 || status == 201;
  }

  private static boolean statusNames(TestNodeProcess asked, TestNodeProcess member) {
    String said = CliRun.of(asked.uri("").toString(), "status").out();
    return said.contains("The disk of " + member.id + " is nearly full");
  }

  private static void await(String what, Callable<Boolean> condition) {
    Awaitility.await(what).atMost(PATIENCE).pollInterval(Duration.ofMillis(1)).until(condition);
  }
}
