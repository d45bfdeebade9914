package io.lockstep.system.zookeeper;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.conformance.Await;
import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.zookeeper.Contender.Recipe;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Contract (ZooKeeper's protocol): an ephemeral node is never deleted while its client may still
 * believe that it is connected.
 *
 * <p>Each node has a client that knows no other node, and two further clients know all. Before each
 * fault, the client of the affected node takes both locks and keeps them. So only the end of its
 * session can hand them over.
 */
@Isolated("its sessions have the shortest timeout")
class CuratorFaultsIT {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private final Map<Recipe, HolderLog> logs = new EnumMap<>(Recipe.class);
  private final Map<String, Contender> clients = new TreeMap<>();

  private enum Fault {
    CUT_FROM_PEERS,
    CUT_FROM_CLIENTS,
    PAUSE,
    KILL
  }

  @Test
  void noTwoHoldersAreConnectedAtOnce(@TempDir Path directory) throws Exception {
    for (Recipe recipe : Recipe.values()) {
      logs.put(recipe, new HolderLog(Contender.SESSION_TIMEOUT));
    }
    try (FaultyCluster cluster = FaultyCluster.of(3, directory, 1)) {
      cluster.prepareEach(TestNodeProcess::withZooKeeper);
      cluster.start();
      try {
        startClients(cluster.nodes);
        for (Fault fault : Fault.values()) {
          expireHolder(cluster, cluster.leader(), fault);
          expireHolder(cluster, cluster.local.except(cluster.leader()).getFirst(), fault);
        }
      } finally {
        clients.values().forEach(Contender::keepNoMore);
        assertAll(clients.values().stream().map(client -> client::close));
      }
      cluster.local.awaitEqualHashes();
    }
    for (Recipe recipe : Recipe.values()) {
      HolderLog.Verdict verdict = logs.get(recipe).check();
      assertEquals(List.of(), verdict.violations(), recipe.name());
      assertTrue(verdict.expiries() >= 2 * Fault.values().length, recipe + ": " + verdict);
    }
  }

  private void startClients(List<TestNodeProcess> nodes) {
    for (TestNodeProcess node : nodes) {
      clients.put(node.id, new Contender(node.id, List.of(node.zookeeperPort()), logs));
    }
    List<Integer> ports = nodes.stream().map(TestNodeProcess::zookeeperPort).toList();
    for (String name : List.of("roaming-1", "roaming-2")) {
      clients.put(name, new Contender(name, ports, logs));
    }
  }

  private void expireHolder(FaultyCluster cluster, TestNodeProcess node, Fault fault)
      throws Exception {
    Contender holder = clients.get(node.id);
    holder.keepNext();
    Await.until(holder.name + " to hold both locks", PATIENCE, holder::keepsAll);
    switch (fault) {
      case CUT_FROM_PEERS -> cluster.split(List.of(node), cluster.local.except(node));
      case CUT_FROM_CLIENTS -> clients.values().forEach(each -> each.cutFrom(node.zookeeperPort()));
      case PAUSE -> node.signal("STOP");
      case KILL -> node.kill9();
    }
    try {
      for (HolderLog log : logs.values()) {
        Await.until(
            "a handover after " + fault + " of " + node.id,
            PATIENCE,
            () -> !log.lastGrant().orElseThrow().client().equals(holder.name));
      }
    } finally {
      holder.keepNoMore();
      if (fault == Fault.PAUSE) {
        node.signal("CONT");
      }
      cluster.healLinks();
      clients.values().forEach(Contender::heal);
      cluster.local.startAll();
    }
  }
}
