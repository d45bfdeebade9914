package io.lockstep.bench.compare;

import io.lockstep.bench.compare.OperationLoop.Plan;
import io.lockstep.bench.compare.RunningCluster.Clients;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Starts the clusters of a comparison, gives them their work, and fills the table. */
final class Comparison {
  private static final int FRESH_SECONDS = 10;
  private static final int WORK_WARMUP_SECONDS = 2;
  private static final int KEYS_AT_RESTART = 1_000_000;

  private final ClusterOptions options;
  private final List<Cluster> clusters;
  private final ComparisonTable table;
  private final List<String> failures = new ArrayList<>();

  Comparison(ClusterOptions options, List<Cluster> clusters, ComparisonTable table) {
    this.options = options;
    this.clusters = clusters;
    this.table = table;
  }

  /**
   * All clusters run at the same time, and one of them has work at any moment.
   *
   * @param jraft whether SOFAJRaft takes part in the works that it has
   */
  void measureInTurns(Set<Work> works, boolean jraft, int turns, int seconds) throws IOException {
    try (StartedClusters started = new StartedClusters()) {
      Map<String, WorkloadFactory> products = new LinkedHashMap<>();
      for (Cluster cluster : clusters) {
        RunningCluster running = started.start(cluster);
        printWarmUp(cluster.product(), running.puts(0, options.warmup));
        products.put(cluster.product(), new Workloads(running)::create);
      }
      List<Work> remaining = new ArrayList<>(works);
      if (jraft) {
        // The process ends after its works, so that its log compaction disturbs no other work.
        try (JraftProcess process = new JraftProcess(options.data())) {
          printWarmUp(JraftProcess.PRODUCT, process.puts(64, options.warmup));
          Map<String, WorkloadFactory> all = new LinkedHashMap<>(products);
          all.put(JraftProcess.PRODUCT, process::create);
          works.stream()
              .filter(JraftProcess.CLIENTS::containsKey)
              .forEach(work -> measureInTurns(work, all, turns, seconds));
        }
        remaining.removeAll(JraftProcess.CLIENTS.keySet());
      }
      remaining.forEach(work -> measureInTurns(work, products, turns, seconds));
    }
  }

  private void measureInTurns(
      Work work, Map<String, WorkloadFactory> products, int turns, int seconds) {
    Map<String, Workload> workloads = new LinkedHashMap<>();
    try {
      products.forEach(
          (product, factory) -> {
            Workload workload = factory.create(work);
            if (workload != null) {
              workloads.put(product, workload);
              workload.warmUp(WORK_WARMUP_SECONDS);
            }
          });
      Workload.alternate(List.copyOf(workloads.values()), turns, seconds);
      workloads.forEach((product, workload) -> report(work, product, workload.figure()));
    } catch (CompletionException failed) {
      String cause = Objects.requireNonNullElse(failed.getCause(), failed).toString();
      failures.add("Not measured: " + work.text + ": " + cause);
      options.print(failures.getLast());
    } finally {
      workloads.values().forEach(Workload::close);
    }
  }

  /** A line for each work that failed in a turn. The table has no row for such a work. */
  List<String> failures() {
    return List.copyOf(failures);
  }

  private void printWarmUp(String product, Measurement puts) {
    String rates =
        IntStream.iterate(0, from -> from < options.warmup, from -> from + FRESH_SECONDS)
            .mapToDouble(
                from -> puts.perSecond(from, Math.min(options.warmup, from + FRESH_SECONDS)))
            .mapToObj(rate -> String.format(Locale.ROOT, "%,.0f", rate))
            .collect(Collectors.joining("; "));
    options.print(product + ", puts per second in each 10 s of the warm-up: " + rates);
  }

  /**
   * Measures the works that start or kill nodes. The first puts react strongly to the speed of the
   * machine, so they are measured twice in each round, and the restarts spread them over time.
   */
  void measureInRounds(Set<Work> works, int rounds) throws IOException {
    try (StartedClusters filled = new StartedClusters()) {
      if (works.contains(Work.RESTART) || works.contains(Work.MEMORY)) {
        // These clusters are new, so that the history of the other work does not count.
        for (Cluster cluster : clusters) {
          RunningCluster running = filled.start(cluster);
          running.fill(0, KEYS_AT_RESTART);
          running.nodes.close();
        }
      }
      boolean fresh = works.contains(Work.FRESH);
      for (int round = 0; round < rounds; round++) {
        measureNewClusters(2 * round, fresh, works.contains(Work.FAILOVER));
        for (RunningCluster running : Workload.inTurn(filled.all, round)) {
          measureRestart(running);
        }
        measureNewClusters(2 * round + 1, fresh, false);
      }
    }
  }

  /** Measures the first puts of a new cluster of each product, and then may kill its leader. */
  private void measureNewClusters(int turn, boolean fresh, boolean failover) throws IOException {
    if (!fresh && !failover) {
      return;
    }
    for (Cluster cluster : Workload.inTurn(clusters, turn)) {
      try (RunningCluster running = RunningCluster.start(cluster, options.data())) {
        Figure puts = Figure.perSecond(running.puts(0, FRESH_SECONDS));
        if (fresh) {
          report(Work.FRESH, cluster.product(), puts);
        }
        if (failover) {
          report(Work.FAILOVER, cluster.product(), failover(running));
        }
      }
    }
  }

  /** Measures with clients of the other nodes. The killed node stays down. */
  private static Figure failover(RunningCluster running) throws IOException {
    int leader = running.leader();
    List<Integer> others = new ArrayList<>(running.allNodes());
    others.remove((Integer) leader);
    // An operation may hang until it times out. There are enough clients to begin others meanwhile.
    try (Clients clients = running.connect(512, RunningCluster.VALUE_BYTES, others)) {
      Plan<ClusterClient> plan = new Plan<>(clients.all, ClusterClient::put, 200, 1, 5);
      Measurement result =
          running.await(
              () -> {
                running.vertx.setTimer(2_000, ignored -> running.nodes.kill(leader));
                return OperationLoop.run(running.vertx, plan, () -> 0);
              });
      return new Figure(result.longestGapMillis(), "");
    }
  }

  /** The nodes are down before and afterwards, so that they disturb no other cluster. */
  private void measureRestart(RunningCluster running) throws IOException {
    String product = running.cluster.product();
    report(Work.RESTART, product, new Figure(running.restart(), ""));
    report(Work.MEMORY, product, new Figure(running.nodes.memoryMebibytes(), ""));
    running.nodes.close();
  }

  private void report(Work work, String product, Figure figure) {
    table.add(work, product, figure);
    options.print(product + ", " + work.text + ": " + figure);
  }

  private interface WorkloadFactory {
    /** Returns null if the product has nothing like this work. */
    @Nullable Workload create(Work work);
  }

  /** Clusters that are closed together. */
  private final class StartedClusters implements AutoCloseable {
    final List<RunningCluster> all = new ArrayList<>();

    RunningCluster start(Cluster cluster) throws IOException {
      all.add(RunningCluster.start(cluster, options.data()));
      return all.getLast();
    }

    @Override
    public void close() throws IOException {
      for (RunningCluster running : all) {
        running.close();
      }
    }
  }
}
