package io.lockstep.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The optional parts that a driver has declared. The needs of a scenario follow from its steps, so
 * a driver cannot offer a feature and avoid its scenarios.
 */
public record Parts(Set<String> declared) {
  public static final Parts ALL =
      new Parts(
          Set.of(
              "shared",
              "locks",
              "semaphore",
              "election",
              "once",
              "watch",
              "shards",
              "tls",
              "lease-reuse",
              "leader-route",
              "move",
              "reserve",
              "exit-hook"));

  /** Reads the result of {@code ping}. Without a list, shards and moves each have a flag. */
  static Parts of(JsonNode ping) throws IOException {
    Set<String> known = new TreeSet<>(ALL.declared);
    if (!ping.path("parts").isArray()) {
      known.removeIf(
          part -> Set.of("shards", "move").contains(part) && !ping.path(part).asBoolean());
      return new Parts(known);
    }
    List<String> parts = ping.get("parts").valueStream().map(JsonNode::asText).toList();
    if (!known.containsAll(parts)) {
      throw new IOException("The driver declares the parts " + parts + ". Name only " + known);
    }
    return new Parts(Set.copyOf(parts));
  }

  /** Returns the parts that the driver lacks for this scenario. */
  public List<String> missingFor(Scenario scenario) {
    Scenario.Content content = scenario.content();
    String ofCluster = content.cluster == Scenario.ClusterType.TLS ? "tls" : "";
    Stream<String> ofSteps = content.steps.stream().filter(this::includes).map(Parts::neededBy);
    return Stream.concat(Stream.of(content.part, ofCluster), ofSteps)
        .filter(this::lacks)
        .distinct()
        .toList();
  }

  /** A scenario goes on without a step whose {@code part} the driver lacks. */
  boolean includes(JsonNode step) {
    return !lacks(step.path("part").asText());
  }

  /** Returns the program of a seed, with a lock for each missing kind, and only possible faults. */
  RandomProgram program(long seed) {
    RandomProgram program = RandomProgram.of(seed);
    for (RandomProgram.Part client : program.parts()) {
      client.tasks().forEach(this::restrict);
      client.faults().forEach(this::restrict);
    }
    String taken = program.takenKind();
    return new RandomProgram(seed, lacks(taken) ? "lock" : taken, program.parts());
  }

  private void restrict(ObjectNode step) {
    if (lacks(step.path("kind").asText())) {
      step.put("kind", "lock");
    } else if (lacks(neededBy(step))) {
      step.put("do", "heal");
    }
  }

  private boolean lacks(String part) {
    return ALL.declared.contains(part) && !declared.contains(part);
  }

  private static String neededBy(JsonNode step) {
    return switch (step.path("do").asText()) {
      case "shards" -> "shards";
      case "watch" -> "watch";
      case "write_until_leader" -> "leader-route";
      case "resources" -> "reserve";
      case "exit" -> "exit-hook";
      default -> step.path("kind").asText();
    };
  }
}
