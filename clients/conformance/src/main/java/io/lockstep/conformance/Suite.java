package io.lockstep.conformance;

import io.lockstep.conformance.Scenario.ClusterType;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Runs scenarios against a driver, concurrently. The timed ones run last, because the others and
 * the starts of nodes would take the processors from their short leases.
 */
final class Suite {
  private interface Task {
    void run(Scenario scenario) throws IOException, InterruptedException;
  }

  private final Path launcher;
  private final Path folder;
  private final List<String> driverCommand;
  private final Map<String, Cluster> clusters = new ConcurrentHashMap<>();
  private final Map<String, Optional<String>> failures = new ConcurrentHashMap<>();

  /**
   * Prepares one run.
   *
   * @param launcher the path of {@code bin/lockstep}
   * @param folder an empty folder for the data and logs of nodes
   */
  Suite(Path launcher, Path folder, List<String> driverCommand) {
    this.launcher = launcher;
    this.folder = folder;
    this.driverCommand = driverCommand;
  }

  /** Returns the name of each scenario with its failure, if it has one. */
  Map<String, Optional<String>> run(List<Scenario> scenarios)
      throws IOException, InterruptedException {
    try (DriverProcess driver = DriverProcess.start(driverCommand)) {
      Map<String, Scenario> firstUsers = new TreeMap<>();
      scenarios.forEach(scenario -> firstUsers.putIfAbsent(clusterName(scenario), scenario));
      atOnce(List.copyOf(firstUsers.values()), s -> clusters.put(clusterName(s), startCluster(s)));
      atOnce(scenarios.stream().filter(s -> !s.content().timed).toList(), s -> run(s, driver));
      atOnce(scenarios.stream().filter(s -> s.content().timed).toList(), s -> run(s, driver));
    } finally {
      clusters.values().forEach(Cluster::close);
    }
    return new TreeMap<>(failures);
  }

  private void run(Scenario scenario, DriverProcess driver) throws InterruptedException {
    Cluster cluster = Objects.requireNonNull(clusters.get(clusterName(scenario)));
    try (ScenarioRun run = new ScenarioRun(scenario, cluster, driver, driverCommand)) {
      failures.put(scenario.name(), run.run());
    }
    if (scenario.content().cluster != ClusterType.SHARED) {
      cluster.close();
    }
  }

  private Cluster startCluster(Scenario scenario) throws IOException, InterruptedException {
    Path own = folder.resolve(clusterName(scenario));
    return switch (scenario.content().cluster) {
      case SHARED, THREE_NODES -> Cluster.start(launcher, own, 3);
      case ONE_NODE -> Cluster.start(launcher, own, 1);
      case TLS -> Cluster.startWithTls(launcher, own, 1);
    };
  }

  private static String clusterName(Scenario scenario) {
    return scenario.content().cluster == ClusterType.SHARED ? "shared" : scenario.name();
  }

  private static void atOnce(List<Scenario> scenarios, Task task)
      throws IOException, InterruptedException {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Scenario>> running =
          scenarios.stream()
              .map(
                  scenario ->
                      threads.submit(
                          () -> {
                            task.run(scenario);
                            return scenario;
                          }))
              .toList();
      for (Future<Scenario> future : running) {
        future.get();
      }
    } catch (ExecutionException e) {
      throw new IOException("the suite cannot run: " + e.getCause(), e);
    }
  }
}
