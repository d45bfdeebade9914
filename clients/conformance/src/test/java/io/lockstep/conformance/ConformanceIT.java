package io.lockstep.conformance;

import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Runs the scenarios against the Java client. {@code -Dscenarios=REGEX} selects some. */
class ConformanceIT {
  @TestFactory
  Stream<DynamicTest> javaClientPassesEachScenario(@TempDir Path folder) throws Exception {
    Path home = Path.of(System.getProperty("lockstep.home"));
    List<Scenario> scenarios =
        Scenario.readAll(home.resolve("clients/conformance/scenarios")).stream()
            .filter(scenario -> !scenario.content().slow || Boolean.getBoolean("tests.long"))
            .filter(scenario -> scenario.name().matches(System.getProperty("scenarios", ".*")))
            .toList();
    Assertions.assertFalse(scenarios.isEmpty(), "no scenario matches");
    List<String> driver =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            JavaDriver.class.getName());
    return new Suite(home.resolve("bin/lockstep"), folder, driver)
        .run(scenarios).entrySet().stream()
            .map(r -> dynamicTest(r.getKey(), () -> r.getValue().ifPresent(Assertions::fail)));
  }
}
