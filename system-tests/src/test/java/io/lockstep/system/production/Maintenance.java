package io.lockstep.system.production;

import io.lockstep.system.harness.ClusterMembers;
import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.Figures;
import io.lockstep.system.harness.Folders;
import io.lockstep.system.harness.Pause;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.TestNodeProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Disturbances that an operator causes. */
final class Maintenance {
  private Maintenance() {}

  /** Downloads backups from the leader, over the link that also carries its log. */
  static void backUp(Scene scene) throws Exception {
    TestBed bed = scene.bed();
    bed.links.limitEachHost(bed.settings.bandwidth());
    Path file = bed.folder.resolve("state.backup");
    long end = System.nanoTime() + scene.length().toNanos();
    int count = 0;
    try (Load _ = scene.steadyWrites()) {
      do {
        bed.download(bed.cluster.leader().uri("/v1/backup"), file);
        count++;
      } while (end - System.nanoTime() > 0);
    }
    bed.lockstep("backup", "verify", file.toString()).ok();
    scene.report().note(count + " backups of " + Files.size(file) / 1_000_000 + " MB");
  }

  /** Adds a voter whose snapshot shares the leader's link with large writes, and removes it. */
  static void addMember(Scene scene) throws Exception {
    TestBed bed = scene.bed();
    FaultyCluster cluster = bed.cluster;
    List<String> founders = cluster.nodes.stream().map(node -> node.id).toList();
    TestNodeProcess joiner = cluster.joiner("n4");
    bed.links.limitEachHost(bed.settings.bandwidth());
    joiner.start();
    try (Load _ = scene.steadyWrites()) {
      Program.until(
          "a connection to the new member", () -> joiner.logText().contains("connected to peer"));
      try (Load _ = Floods.writes(scene, Protocol.HTTP, 30, Floods.LARGE_BYTES)) {
        Pause.of(scene.length());
      }
      Program.until("a new voter", () -> ClusterMembers.ids(joiner, "voter").contains(joiner.id));
      long snapshots = Figures.of(joiner, "lockstep_snapshot_installed_total");
      scene.report().check(snapshots > 0, "snapshots that the new member installed: " + snapshots);
    } finally {
      ClusterMembers.remove(cluster.nodes, joiner.id);
      cluster.nodes.forEach(node -> ClusterMembers.awaitVoters(node, founders));
      joiner.kill9();
      Folders.delete(joiner.data);
    }
  }

  static void restartEachNode(Scene scene) throws Exception {
    try (Load _ = scene.steadyWrites()) {
      for (TestNodeProcess node : scene.bed().cluster.nodes) {
        node.signal("TERM");
        node.awaitExit(TestBed.BOUND);
        node.start().awaitReady(TestBed.BOUND);
        scene.bed().balancer.awaitAllNodes();
      }
    }
  }
}
