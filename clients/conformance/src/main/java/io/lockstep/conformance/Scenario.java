package io.lockstep.conformance;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A scenario file, with its variables replaced. The README describes the format. */
public record Scenario(String name, Content content) {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** The cluster on which a scenario runs. */
  enum ClusterType {
    @JsonProperty("shared")
    SHARED,
    @JsonProperty("one-node")
    ONE_NODE,
    @JsonProperty("three-nodes")
    THREE_NODES,
    @JsonProperty("tls")
    TLS
  }

  /** The fields of a file. Jackson refuses all others. */
  public static final class Content {
    @JsonProperty String requires = "";
    @JsonProperty String part = "";
    @JsonProperty public boolean slow;
    @JsonProperty boolean timed;
    @JsonProperty ClusterType cluster = ClusterType.SHARED;
    @JsonProperty List<String> kinds = List.of();
    @JsonProperty Map<String, JsonNode> clients = Map.of();
    @JsonProperty List<ObjectNode> steps = List.of();

    boolean needsShards() {
      return steps.stream().anyMatch(step -> step.path("do").asText().equals("shards"));
    }

    public boolean needsOwnCluster() {
      return cluster != ClusterType.SHARED;
    }
  }

  /**
   * Reads all files of a folder. A file with {@code kinds} gives one scenario for each.
   *
   * @param prefix begins each name, so that several clients can share a cluster
   */
  public static List<Scenario> readAll(Path folder, String prefix) throws IOException {
    List<Scenario> scenarios = new ArrayList<>();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.filter(f -> f.toString().endsWith(".json")).sorted().toList()) {
        String name = prefix + file.getFileName().toString().replace(".json", "");
        Scenario plain = read(file, name, "lock");
        if (plain.content.kinds.isEmpty()) {
          scenarios.add(plain);
        }
        for (String kind : plain.content.kinds) {
          scenarios.add(read(file, name + "." + kind, kind));
        }
      }
    }
    return scenarios;
  }

  /** Returns a step {@code repeat} times, with the number of each copy for {@code ${i}}. */
  static List<ObjectNode> copies(ObjectNode step) throws IOException {
    if (!step.has("repeat")) {
      return List.of(step);
    }
    List<ObjectNode> copies = new ArrayList<>();
    for (int i = 0; i < step.required("repeat").asInt(); i++) {
      String text = step.toString().replace("${i}", Integer.toString(i));
      copies.add(JSON.readValue(text, ObjectNode.class).remove(List.of("repeat")));
    }
    return List.copyOf(copies);
  }

  private static Scenario read(Path file, String name, String kind) throws IOException {
    String text = Files.readString(file).replace("${name}", name).replace("${kind}", kind);
    try {
      return new Scenario(name, JSON.readValue(text, Content.class));
    } catch (IOException e) {
      throw new IOException(file + " is not a scenario: " + e.getMessage(), e);
    }
  }
}
