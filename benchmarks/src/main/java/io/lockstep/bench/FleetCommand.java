package io.lockstep.bench;

import io.lockstep.bench.cluster.Cluster;
import io.lockstep.bench.cluster.LockstepCluster;
import io.lockstep.bench.cluster.RunningCluster;
import io.lockstep.bench.fleet.FleetClients;
import io.lockstep.bench.fleet.FleetClients.Kind;
import io.lockstep.bench.fleet.FleetCluster;
import io.lockstep.bench.fleet.FleetRun;
import io.lockstep.bench.fleet.FleetRun.Event;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures thousands of quiet clients. */
@Command(
    name = "fleet",
    mixinStandardHelpOptions = true,
    description =
        "Takes many quiet clients through a crash, a rolling restart and an outage, on"
            + " Lockstep, etcd and ZooKeeper. Needs Go.")
final class FleetCommand implements Callable<Integer> {
  private enum Product {
    LOCKSTEP,
    ETCD,
    ZOOKEEPER
  }

  /** A product has ten ports for clients. */
  private static final int OBSERVERS_MAX = 10 - Cluster.NODES;

  @Spec private @Nullable CommandSpec spec;

  @Mixin private ClusterOptions options = new ClusterOptions();

  @Option(names = "--clients", converter = Positive.class, description = "(default: 1000)")
  private int clients = 1_000;

  @Option(
      names = "--kinds",
      split = ",",
      description =
          "of clients: go, lock (go without a watch), grpc, zookeeper, plain (HTTP without TLS)"
              + " (default: all but plain)")
  private List<Kind> kinds = List.of(Kind.GO, Kind.LOCK, Kind.GRPC, Kind.ZOOKEEPER);

  @Option(
      names = "--events",
      split = ",",
      description =
          "in their order: rest, crash, failover (a crash of the leader), restart, outage;"
              + " roles puts all clients on one follower of Lockstep, measures each voter, and"
              + " needs ss (default: rest, crash, restart, outage)")
  private List<Event> events = List.of(Event.REST, Event.CRASH, Event.RESTART, Event.OUTAGE);

  @Option(names = "--ttl", converter = Positive.class, description = "in seconds (default: 15)")
  private int ttl = 15;

  @Option(
      names = "--arrival",
      converter = Positive.class,
      description = "the seconds in which the clients start (default: the TTL)")
  private @Nullable Integer arrival;

  @Option(
      names = "--outage",
      converter = Positive.class,
      description = "the seconds for which all nodes are down (default: 20)")
  private int outage = 20;

  @Option(
      names = "--observers",
      description =
          "beside the three voters, for plain clients. etcd gets voters instead (default: 0)")
  private int observers;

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
      description = "runs the nodes at nice 10, so that they do not starve the clients")
  private boolean favorsClients;

  @Override
  public Integer call() throws IOException {
    boolean needsTls = kinds.stream().anyMatch(kind -> kind != Kind.PLAIN);
    if (observers < 0 || observers > (needsTls ? 0 : OBSERVERS_MAX)) {
      throw new ParameterException(
          Objects.requireNonNull(spec).commandLine(),
          "--observers is 0 to " + OBSERVERS_MAX + ", and needs --kinds plain");
    }
    if (events.contains(Event.ROLES)) {
      without = List.of(Product.ETCD, Product.ZOOKEEPER);
    }
    Path folder = Files.createTempDirectory(options.data(), "fleet");
    try {
      Path source = ClusterOptions.OWN_CHECKOUT.resolve("benchmarks/src/main/go");
      Path program = FleetClients.build(go, source, library, folder);
      options.begin();
      LockstepCluster lockstep =
          needsTls ? options.lockstepWithTls(folder) : options.lockstep(Cluster.NODES);
      for (Kind kind : kinds) {
        Path certificate = folder.resolve(LockstepCluster.USER);
        int seconds = Objects.requireNonNullElse(arrival, ttl);
        var fleet = new FleetClients.Fleet(program, kind, clients, ttl, seconds, certificate);
        for (FleetCluster cluster :
            kind == Kind.PLAIN ? plainClusters() : clustersFor(kind, lockstep, folder)) {
          FleetRun.run(
              favorsClients ? cluster.withLowPriority() : cluster,
              fleet,
              events,
              outage,
              folder,
              options::print);
        }
      }
      return 0;
    } finally {
      RunningCluster.delete(folder);
    }
  }

  private boolean includesEtcd() {
    return !without.contains(Product.ETCD) && options.canStart(options.etcd(etcd, 1));
  }

  private List<FleetCluster> plainClusters() {
    List<FleetCluster> clusters = new ArrayList<>();
    if (!without.contains(Product.LOCKSTEP)) {
      clusters.add(FleetCluster.plain(options.lockstep(Cluster.NODES), observers));
    }
    if (includesEtcd()) {
      clusters.add(FleetCluster.plain(options.etcd(etcd, Cluster.NODES + observers), 0));
    }
    return clusters;
  }

  private List<FleetCluster> clustersFor(Kind kind, LockstepCluster lockstep, Path certificates) {
    List<FleetCluster> clusters = new ArrayList<>();
    if (!without.contains(Product.LOCKSTEP)) {
      clusters.add(FleetCluster.of(lockstep, kind));
    }
    if (kind == Kind.GRPC && includesEtcd()) {
      clusters.add(FleetCluster.of(options.etcd(etcd, Cluster.NODES), certificates));
    }
    if (kind == Kind.ZOOKEEPER && !without.contains(Product.ZOOKEEPER)) {
      clusters.add(FleetCluster.of(options.zookeeper(Cluster.NODES), certificates));
    }
    return clusters;
  }
}
