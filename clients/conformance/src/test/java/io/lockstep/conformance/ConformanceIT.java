package io.lockstep.conformance;

import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.lockstep.python.Python;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the scenarios against the Java and the Python client. {@code -Dscenarios=REGEX} selects
 * some, by names such as {@code python-failover}.
 */
class ConformanceIT {
  private static final Path HOME = Path.of(System.getProperty("lockstep.home"));

  @TestFactory
  Stream<DynamicTest> clientsPassEachScenario(@TempDir Path folder) throws Exception {
    List<String> javaDriver =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            JavaDriver.class.getName());
    List<Suite.Client> clients = new ArrayList<>();
    clients.add(new Suite.Client(javaDriver, scenarios("java-")));
    Stream<DynamicTest> skipped = Stream.empty();
    if (Python.isInstalled()) {
      List<String> driver = Python.command(List.of(), Python.CLIENT + "/tests/driver.py");
      clients.add(new Suite.Client(driver, scenarios("python-")));
    } else {
      skipped = Stream.of(dynamicTest("python", Python::interpreter));
    }
    clients.removeIf(client -> client.scenarios().isEmpty());
    Assertions.assertFalse(clients.isEmpty(), "no scenario matches");
    return Stream.concat(
        skipped,
        new Suite(HOME.resolve("bin/lockstep"), folder)
            .run(clients).entrySet().stream()
                .map(r -> dynamicTest(r.getKey(), () -> r.getValue().ifPresent(Assertions::fail))));
  }

  private static List<Scenario> scenarios(String prefix) throws IOException {
    String selected = "(" + prefix + ")?(" + System.getProperty("scenarios", ".*") + ")";
    return Scenario.readAll(HOME.resolve("clients/conformance/scenarios"), prefix).stream()
        .filter(scenario -> !scenario.content().slow || Boolean.getBoolean("tests.long"))
        .filter(scenario -> scenario.name().matches(selected))
        .toList();
  }
}
