package io.lockstep.bench.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node behind a relay listens on its peer ports, and knows the other nodes only by relays. */
class RelayedClustersTest {
  @TempDir private Path data;

  private static String option(List<String> command, String name) {
    return command.get(command.indexOf(name) + 1);
  }

  @Test
  void lockstepListsOnlyRelaysAsMembers() throws IOException {
    Cluster cluster = new LockstepZookeeperCluster(LockstepCluster.of(data, 100, 3), 120, false);
    List<String> command = cluster.behindRelays().command(1, data);
    assertEquals(List.of(110, 111, 112), cluster.peerPorts());
    assertEquals("127.0.0.1:111", option(command, "--peer"));
    assertEquals(
        "n1=127.0.0.1:115,n2=127.0.0.1:116,n3=127.0.0.1:117", option(command, "--cluster"));
    assertEquals(
        "n1=127.0.0.1:110,n2=127.0.0.1:111,n3=127.0.0.1:112",
        option(cluster.command(1, data), "--cluster"));
  }

  @Test
  void etcdAdvertisesItsRelay() throws IOException {
    Cluster cluster = new EtcdCluster("etcd", 100, 3);
    List<String> command = cluster.behindRelays().command(1, data);
    assertEquals(List.of(110, 111, 112), cluster.peerPorts());
    assertEquals("http://127.0.0.1:111", option(command, "--listen-peer-urls"));
    assertEquals("http://127.0.0.1:116", option(command, "--initial-advertise-peer-urls"));
    assertEquals(
        "n1=http://127.0.0.1:115,n2=http://127.0.0.1:116,n3=http://127.0.0.1:117",
        option(command, "--initial-cluster"));
  }

  @Test
  void zookeeperListsTheOtherServersByTheirRelays() throws IOException {
    Cluster cluster = new ZookeeperCluster(100, 3);
    Path configuration = Path.of(cluster.behindRelays().command(1, data).getLast());
    assertEquals(List.of(110, 120, 111, 121, 112, 122), cluster.peerPorts());
    assertEquals(
        List.of(
            "server.1=127.0.0.1:115:125",
            "server.2=127.0.0.1:111:121",
            "server.3=127.0.0.1:117:127"),
        Files.readAllLines(configuration).stream()
            .filter(line -> line.startsWith("server."))
            .toList());
  }
}
