package io.lockstep.conformance;

import io.lockstep.conformance.Scenario.ClusterType;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * Runs scenarios against drivers, concurrently. The timed ones run last, because the others and the
 * starts of nodes would take the processors from their short leases. The random programs follow.
 */
public final class Suite {
  private static final int CONCURRENT_GROUPS_MAX = 24;

  /**
   * One client under test.
   *
   * @param prefix begins the names of its scenarios and programs; no two clients have the same
   * @param driver the command of its driver
   * @param seeds the seeds of its random programs
   */
  public record Client(
      String prefix, List<String> driver, List<Scenario> scenarios, List<Long> seeds) {}

  private record Driver(List<String> command, DriverProcess process, Parts parts) {}

  private interface Task {
    void run(Scenario scenario) throws IOException, InterruptedException;
  }

  private final Cluster.Starter starter;
  private final Path folder;
  private final Semaphore groups = new Semaphore(CONCURRENT_GROUPS_MAX);
  private final Map<String, Driver> drivers = new ConcurrentHashMap<>();
  private final Map<String, Cluster> clusters = new ConcurrentHashMap<>();
  private final Map<String, Optional<String>> failures = new ConcurrentHashMap<>();

  /**
   * Prepares one run.
   *
   * @param folder an empty folder for the data and logs of nodes
   */
  public Suite(Cluster.Starter starter, Path folder) {
    this.starter = starter;
    this.folder = folder;
  }

  /** Returns the name of each scenario and program with its failure, if it has one. */
  public Map<String, Optional<String>> run(List<Client> clients)
      throws IOException, InterruptedException {
    List<List<Scenario>> ofClients = new ArrayList<>();
    Map<Client, DriverProcess> processes = new LinkedHashMap<>();
    try {
      for (Client client : clients) {
        DriverProcess process = DriverProcess.start(client.driver);
        processes.put(client, process);
        ofClients.add(assign(client, new Driver(client.driver, process, Parts.of(process.ping()))));
      }
      List<Scenario> all = ofClients.stream().flatMap(List::stream).toList();
      Map<String, Scenario> firstUsers = new TreeMap<>();
      all.forEach(scenario -> firstUsers.putIfAbsent(clusterName(scenario), scenario));
      atOnce(List.copyOf(firstUsers.values()), s -> clusters.put(clusterName(s), startCluster(s)));
      // These scenarios have a few fixed keys, so the clients take turns.
      for (List<Scenario> scenarios : ofClients) {
        atOnce(scenarios.stream().filter(s -> !s.content().timed).toList(), this::perform);
      }
      atOnce(all.stream().filter(s -> s.content().timed).toList(), this::perform);
      if (clients.stream().anyMatch(client -> !client.seeds.isEmpty())) {
        failures.putAll(new ProgramBatch(sharedCluster()).run(processes));
      }
    } finally {
      processes.values().forEach(DriverProcess::close);
      clusters.values().forEach(Cluster::close);
    }
    return new TreeMap<>(failures);
  }

  /** Returns the scenarios for which the driver has all parts. */
  private List<Scenario> assign(Client client, Driver driver) {
    List<Scenario> assigned = new ArrayList<>();
    for (Scenario scenario : client.scenarios) {
      List<String> missing = driver.parts.missingFor(scenario);
      if (missing.isEmpty()) {
        drivers.put(scenario.name(), driver);
        assigned.add(scenario);
      } else {
        System.out.println("omitted " + scenario.name() + ": the driver lacks " + missing);
      }
    }
    return assigned;
  }

  private void perform(Scenario scenario) throws InterruptedException {
    Driver driver = Objects.requireNonNull(drivers.get(scenario.name()));
    if (!scenario.content().needsShards()) {
      perform(scenario, driver);
    } else {
      groups.acquire();
      try {
        perform(scenario, driver);
      } finally {
        groups.release();
      }
    }
  }

  private void perform(Scenario scenario, Driver driver) throws InterruptedException {
    Cluster cluster = Objects.requireNonNull(clusters.get(clusterName(scenario)));
    try (ScenarioRun run = new ScenarioRun(scenario, cluster, driver.process, driver.command)) {
      failures.put(scenario.name(), run.run(driver.parts));
    }
    if (scenario.content().cluster != ClusterType.SHARED) {
      cluster.close();
    }
  }

  private Cluster sharedCluster() throws IOException, InterruptedException {
    if (!clusters.containsKey("shared")) {
      clusters.put("shared", starter.start(folder.resolve("shared"), 3, false));
    }
    return clusters.get("shared");
  }

  private Cluster startCluster(Scenario scenario) throws IOException, InterruptedException {
    Path own = folder.resolve(clusterName(scenario));
    return switch (scenario.content().cluster) {
      case SHARED, THREE_NODES -> starter.start(own, 3, false);
      case ONE_NODE -> starter.start(own, 1, false);
      case TLS -> starter.start(own, 1, true);
    };
  }

  private static String clusterName(Scenario scenario) {
    return scenario.content().cluster == ClusterType.SHARED ? "shared" : scenario.name();
  }

  private static void atOnce(List<Scenario> scenarios, Task task)
      throws IOException, InterruptedException {
    Concurrently.run(scenarios.stream().<Concurrently.Job>map(s -> () -> task.run(s)).toList());
  }
}
