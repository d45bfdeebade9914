package io.lockstep.conformance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Runs the conformance suite against the driver of any client, from the root of a checkout. */
public final class Runner {
  private static final Path SCENARIOS = Path.of("clients/conformance/scenarios");

  private Runner() {}

  /** Returns 0 if all scenarios pass, 1 if one fails, and 2 for wrong arguments. */
  public static int run(Cluster.Starter starter, List<String> arguments)
      throws IOException, InterruptedException {
    int separator = arguments.indexOf("--");
    if (separator < 0 || separator == arguments.size() - 1 || !Files.isDirectory(SCENARIOS)) {
      System.err.println(
          "Usage, in the root of a checkout: bin/lockstep-conformance"
              + " [SCENARIO... | --seeds=FROM..TO] -- DRIVER [ARG...]");
      return 2;
    }
    List<String> prefixes = arguments.subList(0, separator);
    List<String> driver = arguments.subList(separator + 1, arguments.size());
    if (prefixes.size() == 1 && prefixes.getFirst().matches("--seeds=\\d+(\\.\\.\\d+)?")) {
      List<Long> seeds = RandomProgram.seeds(prefixes.getFirst().replace("--seeds=", ""));
      return run(starter, new Suite.Client("", driver, ShardProgram.of("", seeds), seeds));
    }
    List<Scenario> all = new ArrayList<>(Scenario.readAll(SCENARIOS, ""));
    all.addAll(ShardProgram.of("", RandomProgram.EVERYDAY_SEEDS));
    for (String prefix : prefixes) {
      if (all.stream().noneMatch(scenario -> scenario.name().startsWith(prefix))) {
        System.err.println("No scenario begins with '" + prefix + "'. See " + SCENARIOS + ".");
        return 2;
      }
    }
    List<Scenario> chosen =
        all.stream()
            .filter(s -> prefixes.isEmpty() || prefixes.stream().anyMatch(s.name()::startsWith))
            .toList();
    List<Long> seeds = prefixes.isEmpty() ? RandomProgram.EVERYDAY_SEEDS : List.of();
    return run(starter, new Suite.Client("", driver, chosen, seeds));
  }

  private static int run(Cluster.Starter starter, Suite.Client client)
      throws IOException, InterruptedException {
    Path folder = Files.createTempDirectory("lockstep-conformance");
    try {
      return report(new Suite(starter, folder).run(List.of(client)));
    } catch (IOException e) {
      System.err.println(e.getMessage());
      return 1;
    } finally {
      delete(folder);
    }
  }

  private static int report(Map<String, Optional<String>> results) {
    results.forEach((name, failure) ->
        System.out.println(
            failure.map(text -> "FAILED " + name + ": " + text).orElse("passed " + name)));
    long failed = results.values().stream().filter(Optional::isPresent).count();
    System.out.println((results.size() - failed) + " passed, " + failed + " failed");
    return failed == 0 ? 0 : 1;
  }

  private static void delete(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
