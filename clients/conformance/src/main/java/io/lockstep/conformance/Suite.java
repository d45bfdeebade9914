package io.lockstep.conformance;

import io.lockstep.conformance.Scenario.ClusterType;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Runs scenarios against a driver. Those on the shared cluster run first, all at once. The others
 * follow, because the starts of their nodes would take the processors from short leases.
 *
 * @param launcher the path of {@code bin/lockstep}
 * @param folder an empty folder for the data and logs of nodes
 */
record Suite(Path launcher, Path folder, List<String> driverCommand) {
  private interface Run {
    Optional<String> failureOf(Scenario scenario) throws IOException, InterruptedException;
  }

  /** Returns the name of each scenario with its failure, if it has one. */
  Map<String, Optional<String>> run(List<Scenario> scenarios)
      throws IOException, InterruptedException {
    Map<String, Optional<String>> results = new TreeMap<>();
    List<Scenario> sharing =
        scenarios.stream().filter(s -> s.content().cluster == ClusterType.SHARED).toList();
    List<Scenario> others = scenarios.stream().filter(s -> !sharing.contains(s)).toList();
    try (DriverProcess driver = DriverProcess.start(driverCommand)) {
      if (!sharing.isEmpty()) {
        try (Cluster cluster = start(ClusterType.SHARED, "shared")) {
          results.putAll(runAtOnce(sharing, scenario -> runOn(cluster, driver, scenario)));
        }
      }
      results.putAll(runAtOnce(others, scenario -> runOnOwnCluster(driver, scenario)));
    }
    return results;
  }

  private static Map<String, Optional<String>> runAtOnce(List<Scenario> scenarios, Run run)
      throws InterruptedException {
    Map<String, Future<Optional<String>>> running = new TreeMap<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      scenarios.forEach(s -> running.put(s.name(), threads.submit(() -> run.failureOf(s))));
    }
    Map<String, Optional<String>> results = new TreeMap<>();
    for (var entry : running.entrySet()) {
      try {
        results.put(entry.getKey(), entry.getValue().get());
      } catch (ExecutionException e) {
        results.put(entry.getKey(), Optional.of("the scenario could not run: " + e.getCause()));
      }
    }
    return results;
  }

  private Optional<String> runOnOwnCluster(DriverProcess driver, Scenario scenario)
      throws IOException, InterruptedException {
    try (Cluster cluster = start(scenario.content().cluster, scenario.name())) {
      return runOn(cluster, driver, scenario);
    }
  }

  private Optional<String> runOn(Cluster cluster, DriverProcess driver, Scenario scenario)
      throws InterruptedException {
    try (ScenarioRun run = new ScenarioRun(scenario, cluster, driver, driverCommand)) {
      return run.run();
    }
  }

  private Cluster start(ClusterType type, String name) throws IOException, InterruptedException {
    return switch (type) {
      case SHARED, THREE_NODES -> Cluster.start(launcher, folder.resolve(name), 3);
      case ONE_NODE -> Cluster.start(launcher, folder.resolve(name), 1);
      case TLS -> Cluster.startWithTls(launcher, folder.resolve(name));
    };
  }
}
