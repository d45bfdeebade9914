package io.lockstep.bench.compare;

import io.lockstep.bench.cluster.Administrator;
import io.lockstep.bench.cluster.Cluster;
import io.lockstep.bench.cluster.LockstepCluster;
import io.lockstep.bench.cluster.LockstepZookeeperCluster;
import io.lockstep.bench.cluster.NodeProcesses;
import io.lockstep.bench.cluster.RunningCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;

/** Starts the clusters of a comparison, gives them their work, and prints the results. */
public final class Comparison {
  private static final Set<Work> AFTER_START =
      EnumSet.of(Work.ETCD_LOCK_1, Work.ETCD_LOCKS, Work.ETCD_ONE_LOCK);
  private static final long AFTER_START_MILLIS = 15_000;

  private final IntFunction<List<Cluster>> products;
  private final List<Cluster> clusters;
  private final Set<Work> works = EnumSet.noneOf(Work.class);
  private final PythonLibraries python;
  private final Effort effort;
  private final Path data;
  private final Consumer<String> out;
  private final Report report;
  private final Rounds rounds;

  /**
   * Creates a comparison.
   *
   * @param products gives a cluster of each product with this many nodes, Lockstep first
   * @param data the folder for the data of the nodes and for the results
   */
  public Comparison(
      IntFunction<List<Cluster>> products,
      List<Work> rows,
      PythonLibraries python,
      Effort effort,
      Path data,
      Consumer<String> out) {
    this.products = products;
    this.clusters = products.apply(Cluster.NODES);
    this.python = python;
    this.effort = effort;
    this.data = data;
    this.out = out;
    rows.forEach(row -> works.add(row.source()));
    List<String> columns = new ArrayList<>();
    for (Cluster cluster : clusters) {
      columns.add(cluster.product());
      if (cluster.hasEtcdApi()) {
        columns.add(GrpcWorkloads.column(cluster));
      }
    }
    this.report = new Report(new ComparisonTable(columns, effort), out);
    this.rounds = new Rounds(data, works, report);
  }

  /** Returns the exit status: 1 if a work has failed. */
  public int run() throws IOException {
    // This comes first because it also warms up the clients, whose compiler would slow down new
    // clusters.
    report.attempt("warm clusters", this::measureWarmClusters);
    report.attempt("etcd's lock calls", this::measureAfterStart);
    if (works.contains(Work.FRESH) || works.contains(Work.FAILOVER)) {
      inRounds("new cluster", clusters, effort.rounds(), rounds::newCluster);
    }
    if (works.contains(Work.FIRST_SECOND) || works.contains(Work.FULL_SPEED)) {
      report.attempt("restarted nodes", this::measureAfterRestart);
    }
    if (works.contains(Work.START)) {
      // A start is short, and contains a random election timeout, so it gets more rounds.
      inRounds("start", servers(products.apply(1)), 3 * effort.rounds() + 1, rounds::start);
    }
    for (Cluster cluster : clusters) {
      if (works.contains(Work.EXPIRY) && cluster instanceof LockstepCluster lockstep) {
        report.attempt("mass expiry", () -> measureExpiry(lockstep));
      }
    }
    if (works.contains(Work.RESTART) || works.contains(Work.MEMBER_RESTART)) {
      report.attempt("restarts", this::measureRestarts);
    }
    Path table = Files.writeString(data.resolve("compare.md"), report.table.markdown());
    Path plot = Files.writeString(data.resolve("compare.svg"), ComparisonPlot.of(report.table));
    out.accept("\n" + report.table.markdown() + "\nTable: " + table + "\nPlot: " + plot);
    report.failures().forEach(out);
    return report.failures().isEmpty() ? 0 : 1;
  }

  private void measureWarmClusters() throws IOException {
    List<Work> inTurns =
        works.stream()
            .filter(work -> work.statistic != Statistic.NONE && work != Work.FRESH)
            .filter(work -> !AFTER_START.contains(work))
            .toList();
    if (inTurns.isEmpty() && !works.contains(Work.FRESH)) {
      return;
    }
    try (StartedClusters started = new StartedClusters()) {
      for (Cluster cluster : clusters) {
        RunningCluster running = started.start(cluster);
        running.writeAllKeys();
        if (cluster instanceof LockstepCluster && cluster.certificates() != null) {
          new Administrator(running).restrictToJavaRows();
        }
      }
      try (Turns turns = new Turns(started.all, python, effort, report)) {
        if (!Work.JAVA.containsAll(works)) {
          turns.warmUp(Work.PUT);
        }
        for (Work work : inTurns) {
          report.attempt(effort.describe(work), () -> turns.measureWarm(work));
        }
      }
    }
  }

  /** The nodes have no requests between their start and the first turn. */
  private void measureAfterStart() throws IOException {
    List<Work> cold = AFTER_START.stream().filter(works::contains).toList();
    if (cold.isEmpty()) {
      return;
    }
    try (StartedClusters started = new StartedClusters()) {
      long begin = System.nanoTime();
      for (Cluster cluster : clusters.stream().filter(Cluster::hasEtcdApi).toList()) {
        started.start(cluster);
      }
      long elapsed = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
      started.all.getFirst().pause(AFTER_START_MILLIS - elapsed);
      try (Turns turns = new Turns(started.all, python, effort, report)) {
        cold.forEach(work -> report.attempt(effort.describe(work), () -> turns.measureCold(work)));
      }
    }
  }

  private void measureExpiry(LockstepCluster lockstep) throws IOException {
    try (RunningCluster running = RunningCluster.start(lockstep, data)) {
      running.writeAllKeys();
      running.puts(0, Math.max(1, effort.warmup() / 2));
      for (int round = 0; round < effort.rounds(); round++) {
        new MassExpiry(lockstep, running, effort.leases()).measure(report);
      }
    }
  }

  /** These clusters are new, so that the history of the other works does not count. */
  private void measureRestarts() throws IOException {
    try (StartedClusters started = new StartedClusters()) {
      Map<Cluster, RunningCluster> filled =
          started.prepareEach(running -> {
            try (NodeProcesses _ = running.nodes) {
              running.fill(0, effort.keys());
            }
            report.note(running.cluster.product() + " has its keys for the restarts");
          });
      inRounds(
          "restart",
          List.copyOf(filled.keySet()),
          effort.rounds(),
          cluster -> rounds.restart(Objects.requireNonNull(filled.get(cluster))));
    }
  }

  private void measureAfterRestart() throws IOException {
    try (StartedClusters started = new StartedClusters()) {
      Map<Cluster, RunningCluster> prepared = started.prepareEach(AfterRestart::prepare);
      Function<Cluster, RunningCluster> nodes = each -> Objects.requireNonNull(prepared.get(each));
      // A single second varies much, so it gets more rounds.
      inRounds(
          "first second",
          List.copyOf(prepared.keySet()),
          works.contains(Work.FIRST_SECOND) ? 2 * effort.rounds() + 1 : 0,
          each ->
              report.add(
                  Work.FIRST_SECOND, each.product(), AfterRestart.firstSecond(nodes.apply(each))));
      inRounds(
          "time until full speed",
          prepared.keySet().stream().filter(Cluster::runsOnJvm).toList(),
          works.contains(Work.FULL_SPEED) ? 1 : 0,
          each ->
              report.add(
                  Work.FULL_SPEED,
                  each.product(),
                  AfterRestart.timeUntilFullSpeed(nodes.apply(each), 3 * effort.warmup())));
    }
  }

  /** One cluster of each server. A start does not depend on the protocol of the clients. */
  private static List<Cluster> servers(List<Cluster> clusters) {
    return clusters.stream().filter(each -> !(each instanceof LockstepZookeeperCluster)).toList();
  }

  private void inRounds(String subject, List<Cluster> measured, int count, Round step) {
    for (int round = 0; round < count; round++) {
      for (Cluster cluster : Workload.inTurn(measured, round)) {
        report.attempt(subject + " of " + cluster.product(), () -> step.measure(cluster));
      }
    }
  }

  @FunctionalInterface
  private interface Round {
    void measure(Cluster cluster) throws IOException;
  }

  /** Clusters that are closed together. */
  private final class StartedClusters implements AutoCloseable {
    final List<RunningCluster> all = new ArrayList<>();

    RunningCluster start(Cluster cluster) throws IOException {
      all.add(RunningCluster.start(cluster, data));
      return all.getLast();
    }

    /** Starts and prepares one cluster after the other. The result omits those that failed. */
    Map<Cluster, RunningCluster> prepareEach(Consumer<RunningCluster> preparation) {
      Map<Cluster, RunningCluster> prepared = new LinkedHashMap<>();
      for (Cluster cluster : servers(clusters)) {
        report.attempt(
            "restarts of " + cluster.product(),
            () -> {
              RunningCluster running = start(cluster);
              preparation.accept(running);
              prepared.put(cluster, running);
            });
      }
      return prepared;
    }

    @Override
    public void close() throws IOException {
      for (RunningCluster running : all) {
        running.close();
      }
    }
  }
}
