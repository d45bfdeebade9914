package io.lockstep.system.server.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.peer.Ports;
import io.lockstep.system.harness.ClusterMembers;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.ProcessCertificates;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The move in {@code docs/how-to/run-on-three-machines.md}, with a founder and a member that joined
 * later. Addresses stand for machines.
 */
@InGroup(Group.FAULTS)
class MovedClusterIT {
  private static final Duration START = Duration.ofMinutes(2);
  private static final Duration ANSWER = Duration.ofSeconds(10);

  @Test
  void aClusterMovesToOtherAddressesWithTls(@TempDir Path directory) throws Exception {
    List<String> ids = List.of("n1", "n2");
    try (LocalCluster old = LocalCluster.started(1, directory)) {
      TestNodeProcess founder = old.nodes.getFirst();
      TestNodeProcess joined = old.joiner("n2").start();
      joined.awaitReady(START);
      ClusterMembers.awaitVoters(founder, ids);
      Http.Answer put = Http.comeAgain("PUT", founder.uri("/v1/kv/moved"), "blue", ANSWER);
      assertEquals(201, put.status(), put.body());
      old.addAdministrator(); // With TLS, the cluster trusts no client without a user.
    }
    try (LocalCluster moved = LocalCluster.of(0, directory)) {
      for (TestNodeProcess node : onOtherMachines(ids, directory)) {
        moved.nodes.add(node);
        node.accounts(moved::accounts);
        node.start();
      }
      moved.nodes.forEach(node -> node.awaitReady(START));
      for (TestNodeProcess node : moved.nodes) {
        Http.Answer got = Http.get(node.uri("/v1/kv/moved?raw"), ANSWER);
        assertEquals("blue", got.body(), node::logTail);
      }
      awaitAddresses(moved.nodes.getFirst());
    }
  }

  /** All nodes use the same port for peers, as on separate machines. */
  private static List<TestNodeProcess> onOtherMachines(List<String> ids, Path directory)
      throws IOException {
    int peerPort = Ports.free();
    List<TestNodeProcess> nodes = new ArrayList<>();
    String cluster =
        ids.stream()
            .map(id -> id + "=" + address(id) + ":" + peerPort)
            .collect(Collectors.joining(","));
    for (String id : ids) {
      Path files = directory.resolve("tls-" + id);
      ProcessCertificates.issue(files, id, address(id));
      TestNodeProcess node =
          new TestNodeProcess(id, Ports.free(), peerPort, directory).at(address(id), files);
      node.cluster(cluster);
      nodes.add(node);
    }
    return nodes;
  }

  private static String address(String id) {
    return "127.0.5." + id.substring(1);
  }

  /** Waits until the cluster page shows the new addresses of all members. */
  private static void awaitAddresses(TestNodeProcess node) {
    Awaitility.await()
        .atMost(START)
        .untilAsserted(() -> {
          String page = Http.get(node.uri("/v1/cluster"), ANSWER).body();
          assertTrue(page.contains("127.0.5.2:"), page);
          assertTrue(!page.contains("127.0.0.1:"), page);
        });
  }
}
