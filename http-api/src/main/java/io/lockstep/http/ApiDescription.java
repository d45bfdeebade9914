package io.lockstep.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockstep.raft.Invariant;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/**
 * The OpenAPI document. It is assembled from several files, one for each group of operations.
 * {@code base.json} contains the definitions that all groups use. Each path and each component is
 * defined in only one file.
 */
public final class ApiDescription {
  private static final List<String> PARTS =
      List.of(
          "base",
          "keys",
          "revert",
          "undo",
          "changes",
          "leases",
          "locks",
          "lock-reports",
          "jobs",
          "semaphores",
          "elections",
          "gates",
          "shards",
          "tree-nodes",
          "tree",
          "tree-import",
          "sequences",
          "sequence-state",
          "lists",
          "watches",
          "batch",
          "cluster",
          "findings",
          "users",
          "quotas",
          "operations",
          "backups");
  private static final JsonMapper MAPPER = JsonMapper.builder().build();

  private ApiDescription() {}

  /** Reads the files and returns the whole document, which is exact for this version. */
  public static ObjectNode read() {
    ObjectNode whole = MAPPER.createObjectNode();
    for (String part : PARTS) {
      merge("", whole, part(part));
    }
    whole.findParents("Lockstep-Node").forEach(ApiDescription::addClusterHeaders);
    return whole;
  }

  /** Each response that names the node also names the cluster, so the files do not repeat that. */
  private static void addClusterHeaders(JsonNode headers) {
    for (String name : List.of("Cluster", "Epoch")) {
      ((ObjectNode) headers)
          .putObject("Lockstep-" + name)
          .put("$ref", "#/components/headers/" + name);
    }
  }

  /** The document at {@code /openapi.json}: see {@link PublishedDescription}. */
  public static ObjectNode published() {
    return PublishedDescription.convert(read());
  }

  /** The published document as JSON. */
  static byte[] bytes() {
    try {
      return (MAPPER.writeValueAsString(published()) + "\n").getBytes(StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static ObjectNode part(String name) {
    try {
      JsonNode part =
          MAPPER.readTree(ClassPath.read(ApiDescription.class, "openapi/" + name + ".json"));
      Invariant.check(part.isObject(), "each part of the OpenAPI document is a JSON object");
      return (ObjectNode) part;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Adds the fields of {@code part}. Only the objects that hold paths or components are merged;
   * every other field may be in only one part.
   */
  private static void merge(String path, ObjectNode into, ObjectNode part) {
    for (Map.Entry<String, JsonNode> field : part.properties()) {
      JsonNode existing = into.get(field.getKey());
      if (existing == null) {
        into.set(field.getKey(), field.getValue());
      } else {
        String fieldPath = path + "/" + field.getKey();
        Invariant.check(
            isMerged(fieldPath) && existing.isObject() && field.getValue().isObject(),
            "each path and component is in only one part of the OpenAPI document");
        merge(fieldPath, (ObjectNode) existing, (ObjectNode) field.getValue());
      }
    }
  }

  private static boolean isMerged(String path) {
    return switch (path) {
      case "/paths",
          "/components",
          "/components/schemas",
          "/components/headers",
          "/components/parameters",
          "/components/responses" ->
          true;
      default -> false;
    };
  }
}
