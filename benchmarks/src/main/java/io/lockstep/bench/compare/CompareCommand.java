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
        "Starts three nodes of Lockstep, etcd and ZooKeeper in turn, gives each the same work,"
            + " prints a table, and writes a plot. Puts are also compared with the library"
            + " SOFAJRaft.")
final class CompareCommand implements Callable<Integer> {
  private static final int CLIENT_WARMUP_SECONDS = 10;

  @Mixin private ClusterOptions options = new ClusterOptions();

  @Option(names = "--etcd", defaultValue = "etcd", description = "the program (default: etcd)")
  private String etcd = "etcd";

  @Option(names = "--rounds", defaultValue = "3", description = "rounds (default: 3)")
  private int rounds = 3;

  @Option(names = "--seconds", defaultValue = "10", description = "for each work (default: 10)")
  private int seconds = 10;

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
        isWanted(JraftPuts.PRODUCT) && only.stream().anyMatch(JraftPuts.CLIENTS::containsKey);
    if (jraft) {
      products.add(JraftPuts.PRODUCT);
    }
    ComparisonTable table = new ComparisonTable(products);
    Set<Work> together = EnumSet.copyOf(only);
    Set<Work> withManyKeys = EnumSet.of(Work.RESTART, Work.MEMORY);
    boolean restart = together.removeAll(withManyKeys);
    if (together.contains(Work.FRESH)) {
      warmUpClients(clusters);
    }
    for (int round = 1; round <= rounds; round++) {
      for (Cluster cluster : clusters) {
        if (!together.isEmpty()) {
          measure(cluster, together, !together.contains(Work.FRESH), table);
        }
        if (restart) {
          measure(cluster, withManyKeys, false, table);
        }
      }
      if (jraft) {
        JraftPuts.measure(options.data(), options.warmup, seconds)
            .forEach((work, figure) -> report(table, work, JraftPuts.PRODUCT, figure));
      }
    }
    Path plot = Files.writeString(options.data().resolve("compare.svg"), ComparisonPlot.of(table));
    options.print("\n" + table.text() + "\nPlot: " + plot);
    return 0;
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

  /** Otherwise the first new cluster would share the processors with the clients' compiler. */
  private void warmUpClients(List<Cluster> clusters) throws IOException {
    for (Cluster cluster : clusters) {
      try (RunningCluster running = RunningCluster.start(cluster, options.data())) {
        running.puts(0, CLIENT_WARMUP_SECONDS);
      }
    }
  }

  private void measure(Cluster cluster, Set<Work> works, boolean warmUp, ComparisonTable table)
      throws IOException {
    try (RunningCluster running = RunningCluster.start(cluster, options.data())) {
      if (warmUp) {
        running.puts(0, options.warmup);
      }
      WorkRunner runner = new WorkRunner(running, seconds);
      for (Work work : works) {
        Figure figure = runner.run(work);
        if (figure != null) {
          report(table, work, cluster.product(), figure);
        }
      }
    }
  }

  private void report(ComparisonTable table, Work work, String product, Figure figure) {
    table.add(work, product, figure);
    options.print(product + ", " + work.text + ": " + figure);
  }
}
