package io.lockstep.bench.fleet;

import io.lockstep.bench.cluster.Certificates;
import io.lockstep.bench.cluster.Cluster;
import io.lockstep.bench.cluster.EtcdCluster;
import io.lockstep.bench.cluster.LockstepCluster;
import io.lockstep.bench.cluster.NodeProcesses;
import io.lockstep.bench.cluster.ZookeeperCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster, and the port for the fleet at each member. Ports with TLS demand client certificates,
 * and all products use the same {@link Certificates}. etcd and ZooKeeper keep their plain ports for
 * the benchmark's probes.
 */
public record FleetCluster(Cluster cluster, List<Integer> ports, NodeProcesses.Launcher launcher) {
  /** A cluster without TLS. Only Lockstep can have observers. */
  public static FleetCluster plain(Cluster cluster, int observers) {
    List<Integer> ports =
        IntStream.range(0, cluster.nodes() + observers).mapToObj(cluster::clientPort).toList();
    return new FleetCluster(cluster, ports, cluster::command);
  }

  /** {@code cluster} must have TLS. */
  public static FleetCluster of(LockstepCluster cluster, FleetClients.Kind kind) {
    if (kind != FleetClients.Kind.ZOOKEEPER) {
      return new FleetCluster(cluster, cluster.clientPorts(), cluster::command);
    }
    List<Integer> ports = freePorts(cluster);
    return new FleetCluster(
        cluster,
        ports,
        (node, data) ->
            concat(cluster.command(node, data), "--zookeeper=127.0.0.1:" + ports.get(node)));
  }

  public static FleetCluster of(EtcdCluster cluster, Path certificates) {
    List<Integer> ports = freePorts(cluster);
    return new FleetCluster(
        cluster,
        ports,
        (node, data) -> {
          Path files = certificates.resolve(LockstepCluster.id(node));
          return concat(
              cluster.command(node, data),
              "--listen-client-urls=http://127.0.0.1:%s,https://127.0.0.1:%s"
                  .formatted(cluster.clientPort(node), ports.get(node)),
              "--client-cert-auth",
              "--trusted-ca-file=" + files.resolve("ca.crt"),
              "--cert-file=" + files.resolve("tls.crt"),
              "--key-file=" + files.resolve("tls.key"));
        });
  }

  public static FleetCluster of(ZookeeperCluster cluster, Path certificates) {
    Cluster secure = cluster.withTls(new Certificates(certificates));
    return new FleetCluster(secure, secure.libraryPorts(), secure::command);
  }

  public FleetCluster withLowPriority() {
    return new FleetCluster(
        cluster,
        ports,
        (node, data) ->
            Stream.concat(Stream.of("nice", "-n", "10"), launcher.command(node, data).stream())
                .toList());
  }

  /** Each product has ten ports for clients, and three nodes use the first three. */
  private static List<Integer> freePorts(Cluster cluster) {
    return cluster.clientPorts().stream().map(port -> port + 5).toList();
  }

  private static List<String> concat(List<String> command, String... more) {
    return Stream.concat(command.stream(), Stream.of(more)).toList();
  }
}
