package io.lockstep.system.clients;

import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.lockstep.conformance.Parts;
import io.lockstep.conformance.ProgramBatch;
import io.lockstep.conformance.RandomProgram;
import io.lockstep.conformance.Scenario;
import io.lockstep.conformance.ShardProgram;
import io.lockstep.conformance.Suite;
import io.lockstep.system.clients.gonode.Go;
import io.lockstep.system.clients.gonode.NodeJs;
import io.lockstep.system.clients.python.Python;
import io.lockstep.system.harness.ClientCluster;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Runs the scenarios and random programs against each client. {@code -Dscenarios=REGEX} selects
 * some, by names such as {@code python-failover} or {@code program-7}. {@code -Dseeds=FROM..TO}
 * sets the seeds of the programs.
 */
@Isolated("its scenarios run concurrently, and have short leases")
class ConformanceIT {
  private static final Path HOME = Path.of(System.getProperty("lockstep.home"));

  @TestFactory
  Stream<DynamicTest> clientsPassEachScenarioAndProgram(@TempDir Path folder) throws Exception {
    return runOnJavaAndPython(folder, RandomProgram.EVERYDAY_SEEDS, false);
  }

  @InGroup(Group.CLIENT_FAULTS)
  @TestFactory
  Stream<DynamicTest> clientsPassTheSlowScenariosAndMorePrograms(@TempDir Path folder)
      throws Exception {
    return runOnJavaAndPython(folder, RandomProgram.seeds("13..24"), true);
  }

  @InGroup(Group.PLATFORMS)
  @TestFactory
  Stream<DynamicTest> clientsPassOnJava17AndTheNewestPython(
      @TempDir Path folder, @TempDir Path classes) throws Exception {
    List<Long> seeds = seeds(RandomProgram.seeds("25..36"));
    return run(
        folder,
        List.of(
            client("java-", JavaDrivers.onJava17(classes), seeds, _ -> true),
            client("python-", Python.driver(Python.newest()), seeds, _ -> true),
            asyncioClient(seeds)));
  }

  @InGroup(Group.GO_NODE)
  @TestFactory
  Stream<DynamicTest> oldestGoAndNodePassForTheirParts(@TempDir Path folder) throws Exception {
    return runOnGoAndNode(folder, Go.OLDEST, seeds(RandomProgram.EVERYDAY_SEEDS));
  }

  @InGroup(Group.GO_NODE)
  @TestFactory
  Stream<DynamicTest> newestGoAndNodePassForTheirParts(@TempDir Path folder) throws Exception {
    return runOnGoAndNode(folder, Go.NEWEST, seeds(RandomProgram.seeds("13..24")));
  }

  private static Stream<DynamicTest> runOnGoAndNode(Path folder, Go go, List<Long> seeds)
      throws Exception {
    List<String> goDriver =
        List.of("env", "GORACE=halt_on_error=1", go.build(folder, "-race ./internal/driver"));
    List<String> nodeDriver = NodeJs.command(NodeJs.CLIENT + "/target/test/driver.js");
    return run(
        folder,
        List.of(smallClient("go-", goDriver, seeds), smallClient("node-", nodeDriver, seeds)));
  }

  /** The test names the parts too, so it fails if a driver declares fewer. */
  private static Suite.Client smallClient(String prefix, List<String> driver, List<Long> seeds)
      throws IOException {
    Parts parts =
        new Parts(
            Set.of("shared", "locks", "semaphore", "election", "once", "watch", "tls", "move"));
    Suite.Client all = client(prefix, driver, seeds, _ -> true);
    List<Scenario> own =
        all.scenarios().stream().filter(s -> parts.missingFor(s).isEmpty()).toList();
    return new Suite.Client(prefix, driver, own, all.seeds());
  }

  /** Omits the costly scenarios, which check only code that the blocking client runs too. */
  private static Suite.Client asyncioClient(List<Long> seeds) throws IOException {
    return client(
        "aio-",
        Python.asyncioDriver(Python.newest()),
        seeds,
        scenario -> !scenario.content().slow && !scenario.content().needsOwnCluster());
  }

  private static Stream<DynamicTest> runOnJavaAndPython(
      Path folder, List<Long> usualSeeds, boolean slow) throws Exception {
    Predicate<Scenario> chosen = scenario -> scenario.content().slow == slow;
    List<Long> seeds = seeds(usualSeeds);
    List<Suite.Client> clients = new ArrayList<>();
    clients.add(client("java-", JavaDrivers.onThisJava(), seeds, chosen));
    Stream<DynamicTest> skipped = Stream.empty();
    if (Python.isExpected()) {
      clients.add(client("python-", Python.driver(Python.interpreter()), seeds, chosen));
      if (slow) {
        clients.add(client("aio-", Python.asyncioDriver(Python.interpreter()), seeds, _ -> false));
      }
    } else {
      skipped = Stream.of(dynamicTest("python", Python::interpreter));
    }
    return Stream.concat(skipped, run(folder, clients));
  }

  private static Stream<DynamicTest> run(Path folder, List<Suite.Client> all) throws Exception {
    List<Suite.Client> clients =
        all.stream().filter(c -> !c.scenarios().isEmpty() || !c.seeds().isEmpty()).toList();
    Assertions.assertFalse(clients.isEmpty(), "no scenario or program matches");
    Map<String, Optional<String>> results =
        new TreeMap<>(new Suite(ClientCluster::start, folder).run(clients));
    clients.stream()
        .flatMap(client -> client.scenarios().stream())
        .forEach(s -> results.putIfAbsent(s.name(), Optional.of("the suite has omitted it")));
    return results.entrySet().stream()
        .map(r -> dynamicTest(r.getKey(), () -> r.getValue().ifPresent(Assertions::fail)));
  }

  private static List<Long> seeds(List<Long> usual) {
    String given = System.getProperty("seeds");
    return given == null ? usual : RandomProgram.seeds(given);
  }

  /** Returns a client with the chosen scenarios of the files, and the programs of the seeds. */
  private static Suite.Client client(
      String prefix, List<String> driver, List<Long> seeds, Predicate<Scenario> chosen)
      throws IOException {
    String selected = "(" + prefix + ")?(" + System.getProperty("scenarios", ".*") + ")";
    return new Suite.Client(
        prefix,
        driver,
        Stream.concat(
                Scenario.readAll(HOME.resolve("clients/conformance/scenarios"), prefix).stream()
                    .filter(chosen),
                ShardProgram.of(prefix, seeds).stream())
            .filter(scenario -> scenario.name().matches(selected))
            .toList(),
        seeds.stream().filter(seed -> ProgramBatch.name(prefix, seed).matches(selected)).toList());
  }
}
