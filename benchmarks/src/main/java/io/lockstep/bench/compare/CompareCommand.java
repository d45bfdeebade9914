package io.lockstep.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares Lockstep with etcd and ZooKeeper. */
@Command(
    name = "compare",
    mixinStandardHelpOptions = true,
    description =
        "Starts three nodes of Lockstep, etcd and ZooKeeper, gives each cluster the same work in"
            + " short turns, prints a table, and writes a plot. Puts are also compared with the"
            + " library SOFAJRaft.")
final class CompareCommand implements Callable<Integer> {
  @Mixin private ClusterOptions options = new ClusterOptions();

  @Option(names = "--etcd", defaultValue = "etcd", description = "the program (default: etcd)")
  private String etcd = "etcd";

  @Option(names = "--turns", defaultValue = "9", description = "for each work (default: 9)")
  private int turns = 9;

  @Option(names = "--seconds", defaultValue = "1", description = "for each turn (default: 1)")
  private int seconds = 1;

  @Option(
      names = "--rounds",
      defaultValue = "5",
      description = "each has a failover, a restart, and twice the first puts (default: 5)")
  private int rounds = 5;

  @Option(
      names = "--only",
      split = ",",
      description = "the work to measure: ${COMPLETION-CANDIDATES} (default: all)")
  private List<Work> only = List.of(Work.values());

  @Option(
      names = "--without",
      split = ",",
      description = "the products to leave out: etcd, ZooKeeper, SOFAJRaft")
  private List<String> without = List.of();

  @Override
  public Integer call() throws IOException {
    options.printMachine();
    List<Cluster> clusters = availableClusters();
    List<String> products = new ArrayList<>(clusters.stream().map(Cluster::product).toList());
    boolean jraft =
        isWanted(JraftProcess.PRODUCT) && only.stream().anyMatch(JraftProcess.CLIENTS::containsKey);
    if (jraft) {
      products.add(JraftProcess.PRODUCT);
    }
    ComparisonTable table = new ComparisonTable(products);
    Comparison comparison = new Comparison(options, clusters, table);
    Set<Work> inTurns = EnumSet.copyOf(only);
    boolean newClusters = inTurns.removeAll(Set.of(Work.FRESH, Work.FAILOVER));
    inTurns.removeAll(Set.of(Work.RESTART, Work.MEMORY));
    // This also warms up the clients, whose compiler would slow down the first new cluster.
    if (!inTurns.isEmpty() || newClusters) {
      comparison.measureInTurns(inTurns, jraft, turns, seconds);
    }
    comparison.measureInRounds(EnumSet.copyOf(only), rounds);
    Path plot = Files.writeString(options.data().resolve("compare.svg"), ComparisonPlot.of(table));
    options.print("\n" + table.text() + "\nPlot: " + plot);
    comparison.failures().forEach(options::print);
    return comparison.failures().isEmpty() ? 0 : 1;
  }

  private List<Cluster> availableClusters() throws IOException {
    Cluster lockstep = LockstepCluster.of(options.home, Cluster.NODES);
    options.print(lockstep.product() + ": " + lockstep.version());
    List<Cluster> clusters = new ArrayList<>(List.of(lockstep));
    for (Cluster other : List.of(new EtcdCluster(etcd), new ZookeeperCluster())) {
      if (!isWanted(other.product())) {
        continue;
      }
      try {
        options.print(other.product() + ": " + other.version());
        clusters.add(other);
      } catch (IOException missing) {
        options.print(
            other.product() + " is left out, because it cannot start: " + missing.getMessage());
      }
    }
    return clusters;
  }

  private boolean isWanted(String product) {
    return without.stream().noneMatch(product::equalsIgnoreCase);
  }
}
