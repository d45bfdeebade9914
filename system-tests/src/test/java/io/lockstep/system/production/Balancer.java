package io.lockstep.system.production;

import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.harness.hosts.NetworkHost;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * One address in front of the nodes, like the Service of the Helm chart. A node gets no new
 * connections after three failed probes, which are 2 s apart, and keeps those that it has. The
 * process ends with the network.
 */
final class Balancer {
  private static final String COMMON =
      """
      global
        nbthread 1
        maxconn 400
      defaults
        mode tcp
        balance roundrobin
        timeout connect 2s
        timeout check 2s
        timeout client 1h
        timeout server 1h
        # Kubernetes sends nothing to a pod that it has stopped.
        option redispatch 1
      listen statistics
        mode http
        bind :8000
        stats uri /
      """;

  final Endpoint endpoint;
  private final Program haproxy;
  private final int nodeCount;

  Balancer(NetworkHost host, List<TestNodeProcess> nodes, Path folder) throws IOException {
    endpoint = new Endpoint(host.address(), 8400, 2181);
    nodeCount = nodes.size();
    StringBuilder clients = new StringBuilder("listen clients\n  option httpchk GET /readyz\n");
    clients.append("  bind :%d\n".formatted(endpoint.clientPort()));
    StringBuilder tree =
        new StringBuilder("listen tree\n  bind :%d\n".formatted(endpoint.zookeeperPort()));
    for (TestNodeProcess node : nodes) {
      clients.append(
          "  server %s %s check check-ssl verify none inter 2s fall 3 rise 1\n"
              .formatted(node.id, node.uri("").getAuthority()));
      tree.append(
          "  server %1$s %2$s track clients/%1$s\n".formatted(node.id, node.zookeeperAddress()));
    }
    Path file = Files.writeString(folder.resolve("haproxy.cfg"), COMMON + clients + tree);
    haproxy = Program.on(host, folder, List.of("haproxy", "-db", "-f", file.toString()));
  }

  /** Waits until the last probe of each node has succeeded. */
  void awaitAllNodes() {
    URI table = URI.create("http://" + endpoint.host() + ":8000/;csv");
    haproxy.awaitWhileAlive(
        "successful probe of each node",
        () ->
            Http.get(table, Duration.ofSeconds(5))
                    .body()
                    .lines()
                    .filter(row -> row.matches("clients,.*,UP,.*L7OK,.*"))
                    .count()
                == nodeCount);
  }
}
