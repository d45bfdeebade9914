package io.lockstep.bench;

import io.lockstep.bench.cluster.Cluster;
import io.lockstep.bench.cluster.LockstepCluster;
import io.lockstep.bench.cluster.RunningCluster;
import io.lockstep.bench.fleet.FleetClients;
import io.lockstep.bench.fleet.FleetClients.Kind;
import io.lockstep.bench.fleet.FleetRun;
import io.lockstep.bench.fleet.FleetRun.Event;
import io.lockstep.bench.fleet.SecureCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures thousands of quiet clients. */
@Command(
    name = "fleet",
    mixinStandardHelpOptions = true,
    description =
        "Takes many quiet clients with TLS through a crash, a rolling restart and an outage, on"
            + " Lockstep, etcd and ZooKeeper. Needs Go.")
final class FleetCommand implements Callable<Integer> {
  private enum Product {
    LOCKSTEP,
    ETCD,
    ZOOKEEPER
  }

  @Mixin private ClusterOptions options = new ClusterOptions();

  @Option(names = "--clients", converter = Positive.class, description = "(default: 1000)")
  private int clients = 1_000;

  @Option(
      names = "--kinds",
      split = ",",
      description =
          "of clients: go, lock (go without a watch), grpc," + " zookeeper (default: all)")
  private List<Kind> kinds = List.of(Kind.values());

  @Option(
      names = "--events",
      split = ",",
      description = "in their order: rest, crash, restart, outage (default: all)")
  private List<Event> events = List.of(Event.values());

  @Option(
      names = "--without",
      split = ",",
      description = "the products to leave out: Lockstep, etcd, ZooKeeper")
  private List<Product> without = List.of();

  @Option(names = "--etcd", description = "the program (default: etcd)")
  private String etcd = "etcd";

  @Option(names = "--go", description = "the program (default: go)")
  private String go = "go";

  @Option(
      names = "--go-client",
      paramLabel = "DIR",
      description = "the module of Lockstep's Go client (default: that of this checkout)")
  private Path library = ClusterOptions.OWN_CHECKOUT.resolve("clients/go");

  @Option(
      names = "--favor-clients",
      description =
          "runs the nodes at nice 10, so that they do not starve the one process of all clients")
  private boolean favorsClients;

  @Override
  public Integer call() throws IOException {
    Path folder = Files.createTempDirectory(options.data(), "fleet");
    try {
      Path source = ClusterOptions.OWN_CHECKOUT.resolve("benchmarks/src/main/go");
      Path program = FleetClients.build(go, source, library, folder);
      options.begin();
      LockstepCluster lockstep = options.lockstepWithTls(folder);
      for (Kind kind : kinds) {
        var fleet =
            new FleetRun.Fleet(program, kind, clients, folder.resolve(LockstepCluster.USER));
        for (SecureCluster cluster : clustersFor(kind, lockstep, folder)) {
          FleetRun.run(
              favorsClients ? cluster.withLowPriority() : cluster,
              fleet,
              events,
              folder,
              options::print);
        }
      }
      return 0;
    } finally {
      RunningCluster.delete(folder);
    }
  }

  private List<SecureCluster> clustersFor(Kind kind, LockstepCluster lockstep, Path certificates) {
    List<SecureCluster> clusters = new ArrayList<>();
    if (!without.contains(Product.LOCKSTEP)) {
      clusters.add(SecureCluster.of(lockstep, kind));
    }
    if (kind == Kind.GRPC
        && !without.contains(Product.ETCD)
        && options.canStart(options.etcd(etcd, 1))) {
      clusters.add(SecureCluster.of(options.etcd(etcd, Cluster.NODES), certificates));
    }
    if (kind == Kind.ZOOKEEPER && !without.contains(Product.ZOOKEEPER)) {
      clusters.add(SecureCluster.of(options.zookeeper(Cluster.NODES), certificates));
    }
    return clusters;
  }
}
