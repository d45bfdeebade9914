package io.lockstep.bench;

import io.lockstep.bench.cluster.Cluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that choose the columns beside Lockstep's own. */
final class OtherProducts {
  @Option(names = "--etcd", description = "the program (default: etcd)")
  private String etcd = "etcd";

  @Option(
      names = "--without",
      split = ",",
      paramLabel = "PRODUCT",
      description =
          "the products to leave out: etcd, ZooKeeper, zookeeper-port (ZooKeeper's client on"
              + " Lockstep)")
  private List<String> without = List.of();

  @Option(
      names = "--baseline",
      paramLabel = "DIR",
      description =
          "another checkout or release of Lockstep, whose nodes and Java library take turns with"
              + " these")
  private @Nullable Path baseline;

  /** For each chosen product, a function from the number of nodes to a cluster. */
  List<IntFunction<Cluster>> chosen(ClusterOptions options) throws IOException {
    List<IntFunction<Cluster>> others = new ArrayList<>();
    Path otherHome = baseline;
    if (otherHome != null) {
      options.prepare(otherHome);
      others.add(nodes -> options.baseline(otherHome, nodes));
    }
    if (includes("zookeeper-port") && !options.usesTls()) {
      others.add(options::lockstepForZookeeperClients);
    }
    if (includes("etcd") && !options.usesTls()) {
      others.add(nodes -> options.etcd(etcd, nodes));
    }
    if (includes("ZooKeeper")) {
      others.add(options::zookeeper);
    }
    return others;
  }

  private boolean includes(String product) {
    return without.stream().noneMatch(product::equalsIgnoreCase);
  }
}
