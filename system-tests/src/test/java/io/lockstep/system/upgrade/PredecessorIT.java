package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.system.harness.Figures;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members go on running after their cluster was recovered or restored. */
class PredecessorIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String METRIC = "lockstep_predecessor_members";
  private static final String REFUSALS = "lockstep_peer_refused_total";
  private static final String STOP = "sudo systemctl disable --now lockstep@";

  @TempDir private Path directory;

  @Test
  void newClusterReportsTheOldMembersAndDoesNotStopThem() throws Exception {
    Path backup = directory.resolve("backup");
    try (LocalCluster old = LocalCluster.of(3, Files.createDirectory(directory.resolve("old")));
        LocalCluster next = LocalCluster.of(1, Files.createDirectory(directory.resolve("new")))) {
      old.startAll();
      Kv.at(old.leader()).write("color", "blue");
      Http.download(old.leader().uri("/v1/backup"), backup, PATIENCE);
      old.awaitEqualHashes();
      TestNodeProcess survivor = old.nodes.getFirst();
      TestNodeProcess stays = old.nodes.get(1);
      TestNodeProcess first = next.nodes.getFirst();
      survivor.kill9();

      String said =
          Launcher.run(
              0,
              "recover",
              survivor.data.toString(),
              "--id=n1",
              "--data=" + first.data,
              "--accept-running-majority");
      assertTrue(said.contains("still run: n2, n3. With n1, they are a majority"), said);
      first.start().awaitReady(PATIENCE);
      assertEquals("blue", Kv.at(first).get("color?raw").body());
      statusNamesTheSuccessor(first, stays);
      oldMemberRefusesAWriteForTheSuccessor(first, stays);
      clientNeverReturnsToThePredecessor(first, stays);

      // The old members know no address of the first node. They reach only the one that joins.
      TestNodeProcess joiner =
          next.layOut("n4", next.directory, survivor.peerPort)
              .argument("--join", first.uri("").toString())
              .argument("--join-as", "observer");
      awaitReported(joiner.start(), first, 2);
      String status = Launcher.run(0, "status", "--endpoints", first.uri("").toString());
      assertTrue(status.contains(STOP + "n2") && status.contains(STOP + "n3"), status);
      joiner.kill9();
      awaitReported(first, first, 0);
      awaitReported(joiner.start(), first, 2);
      joiner.kill9();

      Path place = Files.createDirectory(directory.resolve("restored"));
      TestNodeProcess restored = next.layOut("n1", place, survivor.peerPort).alone();
      Launcher.run(0, "restore", backup.toString(), "--id=n1", "--data=" + restored.data);
      awaitReported(restored.start(), restored, 2);
      Awaitility.await("the old member logs the cause")
          .atMost(PATIENCE)
          .until(() -> stays.logText().contains("a recovery has replaced the cluster of n2"));
      Kv.at(old.leader()).write("color", "green");
    }
  }

  private static void awaitReported(TestNodeProcess started, TestNodeProcess asked, long count) {
    started.awaitReady(PATIENCE);
    Awaitility.await(METRIC).atMost(PATIENCE).until(() -> Figures.of(asked, METRIC) == count);
  }

  private static String clusterOf(TestNodeProcess node) {
    return Http.get(node.uri("/v1/cluster"), PATIENCE).text("cluster_id");
  }

  private static void statusNamesTheSuccessor(TestNodeProcess successor, TestNodeProcess old)
      throws Exception {
    String said = Launcher.run(1, "status", "--endpoints", old.uri("") + "," + successor.uri(""));
    assertTrue(said.contains(clusterOf(successor) + " is the successor"), said);
    assertTrue(said.contains(STOP + old.id), said);
    assertFalse(said.contains("Start it"), said);
  }

  private static void clientNeverReturnsToThePredecessor(
      TestNodeProcess successor, TestNodeProcess old) throws Exception {
    try (Lockstep client = Lockstep.connect(successor.uri("") + "," + old.uri(""))) {
      client.http().call(ApiRequest.get("/v1/kv/color"));
      successor.kill9();
      ApiRequest once = ApiRequest.put("/v1/kv/late").retry(ApiRequest.Retry.NEVER);
      LockstepException error =
          assertThrows(LockstepException.class, () -> client.http().call(once));
      assertEquals(Outcome.NOT_APPLIED, error.outcome());
      assertTrue(error.toString().contains("restart this program"), error.toString());
      successor.start().awaitReady(PATIENCE);
      client.http().call(ApiRequest.put("/v1/kv/late"));
      assertEquals(200, Kv.at(successor).get("late").status());
      assertEquals(404, Kv.at(old).get("late").status());
    }
  }

  private static void oldMemberRefusesAWriteForTheSuccessor(
      TestNodeProcess successor, TestNodeProcess old) {
    String key = "only-new?cluster=" + clusterOf(successor);
    assertEquals("cluster-mismatch", Kv.at(old).put(key, "x").text("code"));
    assertEquals(404, Kv.at(old).get("only-new").status());
    assertEquals(201, Kv.at(successor).put(key, "x").status());
  }

  /** The id of the restored cluster does not name the old one, so only its epoch shows it. */
  @ParameterizedTest
  @ValueSource(strings = {"recover", "restore"})
  void oldMembersThatBootBesideTheirSuccessorIdleUntilItStops(String command) throws Exception {
    try (LocalCluster old =
        LocalCluster.started(3, Files.createDirectory(directory.resolve("a")))) {
      Kv.at(old.leader()).write("color", "blue");
      Path backup = directory.resolve("backup");
      Http.download(old.leader().uri("/v1/backup"), backup, PATIENCE);
      old.awaitEqualHashes();
      for (TestNodeProcess node : old.nodes) {
        node.kill9();
      }
      TestNodeProcess survivor = old.nodes.get(1);
      List<TestNodeProcess> lost = old.except(survivor);
      Path place = Files.createDirectory(directory.resolve("b"));
      TestNodeProcess successor = old.layOut(survivor.id, place, survivor.peerPort).alone();
      Path source = command.equals("recover") ? survivor.data : backup;
      Launcher.run(0, command, source.toString(), "--id=n2", "--data=" + successor.data);
      successor.start().awaitReady(PATIENCE);

      for (TestNodeProcess node : lost) {
        node.start();
      }
      for (TestNodeProcess node : lost) {
        Awaitility.await("a refusal of stale reads")
            .atMost(PATIENCE)
            .until(
                () -> Kv.at(node).get("color?consistency=stale").body(),
                body -> body.contains("has replaced"));
      }
      // Each node dials the successor about once a second, and campaigns at least as often.
      long dials = Figures.of(successor, REFUSALS);
      Awaitility.await().atMost(PATIENCE).until(() -> Figures.of(successor, REFUSALS) > dials + 20);
      for (TestNodeProcess node : lost) {
        assertEquals(
            503, Http.send("POST", node.uri("/v1/locks/l:acquire"), "{}", PATIENCE).status());
      }

      successor.kill9();
      for (TestNodeProcess node : lost) {
        node.awaitReady(PATIENCE);
        assertEquals("blue", Kv.at(node).get("color?raw").body());
      }
    }
  }
}
