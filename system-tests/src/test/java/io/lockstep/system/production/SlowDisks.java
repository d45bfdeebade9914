package io.lockstep.system.production;

import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.Pause;
import io.lockstep.system.harness.TestNodeProcess;
import java.time.Duration;
import org.awaitility.Awaitility;

/** Disturbances in which each sync of each node is slow, as on shared storage without credits. */
final class SlowDisks {
  private SlowDisks() {}

  static void onAllNodes(Scene scene) throws Exception {
    Duration latency = scene.bed().settings.slowDisk();
    scene.bed().disks.set(latency);
    try (Load _ = scene.steadyWrites()) {
      if (latency.compareTo(Settings.DEFAULT.slowDisk()) >= 0) {
        scene.passWithWarning("disk", "is slow");
      } else {
        Pause.of(scene.length());
      }
    }
  }

  /** The log fills a segment faster than the background thread creates the next one. */
  static void underLargeWrites(Scene scene) throws Exception {
    scene.bed().disks.set(Duration.ofMillis(200));
    scene.bed().links.limitEachLink(2 * scene.bed().settings.bandwidth());
    try (Load _ = scene.steadyWrites();
        Load _ = Floods.writes(scene, Protocol.HTTP, 50, Floods.LARGE_BYTES)) {
      Pause.of(scene.length());
    }
  }

  /** Kills the leader. The others must elect one and commit a write while their disks stay slow. */
  static void duringElection(Scene scene) throws Exception {
    TestBed bed = scene.bed();
    TestNodeProcess leader = bed.cluster.leader();
    Kv survivor = Kv.at(bed.cluster.local.except(leader).getFirst());
    bed.disks.set(bed.settings.slowDisk());
    long killedAt = System.nanoTime();
    leader.kill9();
    Awaitility.await("a write under a new leader")
        .atMost(TestBed.BOUND)
        .until(() -> survivor.put("elected", "x", "Request-Timeout", "14s").status() / 100 == 2);
    scene.report().note("first write after " + (System.nanoTime() - killedAt) / 1_000_000 + " ms");
  }
}
