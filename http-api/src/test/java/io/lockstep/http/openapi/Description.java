package io.lockstep.http.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.lockstep.http.ApiDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads the OpenAPI document for tests. */
public final class Description {
  static final SchemaRegistry SCHEMAS =
      SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);
  private static final Pattern PARAMETER = Pattern.compile("\\{[^}]*}");

  /**
   * An operation of the document.
   *
   * @param method the HTTP method in upper case
   * @param path the path, with its parameters in braces
   */
  public record Operation(String method, String path, JsonNode node) {
    String id() {
      return node.path("operationId").asText();
    }

    @Override
    public String toString() {
      return method + " " + path;
    }

    /**
     * Returns the number of literal characters in the path. If several operations match a request,
     * the one with the most literal characters wins.
     */
    int literals() {
      return PARAMETER.matcher(path).replaceAll("").length();
    }

    boolean serves(String requested, String rawPath) {
      String start =
          PARAMETER.splitAsStream(path).map(Pattern::quote).collect(Collectors.joining(".*"));
      String pattern = path.endsWith("}") ? start + ".*" : start;
      // A watch has no HEAD request, because its response does not end.
      boolean head =
          requested.equals("HEAD") && method.equals("GET") && !path.startsWith("/v1/watch");
      return (requested.equals(method) || head) && rawPath.matches("(?s)" + pattern);
    }
  }

  final ObjectNode document;
  private final ObjectNode closedSchemas;
  private final Map<String, Schema> compiled = new TreeMap<>();
  private final List<Operation> operations = new ArrayList<>();

  /** The exact description of this version. */
  public Description() {
    this(ApiDescription.read());
  }

  Description(ObjectNode document) {
    this.document = document;
    closedSchemas = document.path("components").path("schemas").deepCopy();
    close(closedSchemas);
    for (Map.Entry<String, JsonNode> path : document.path("paths").properties()) {
      for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
        operations.add(
            new Operation(
                method.getKey().toUpperCase(Locale.ROOT), path.getKey(), method.getValue()));
      }
    }
  }

  public List<Operation> operations() {
    return operations;
  }

  Operation operation(String id) {
    return operations.stream()
        .filter(operation -> operation.id().equals(id))
        .findFirst()
        .orElseThrow();
  }

  /** Returns the operation that a request belongs to, or null if none is documented. */
  @Nullable Operation operationFor(String method, String target) {
    int question = target.indexOf('?');
    String path = question < 0 ? target : target.substring(0, question);
    if (readsAGrantingVerb(method, path, target)) {
      return null;
    }
    Operation best = null;
    for (Operation operation : operations) {
      if (operation.serves(method, path)
          && (best == null || operation.literals() > best.literals())) {
        best = operation;
      }
    }
    return best;
  }

  /** Such a request has the path of a POST, and not that of a name with a colon. It gets 405. */
  private boolean readsAGrantingVerb(String method, String path, String target) {
    return (method.equals("GET") || method.equals("HEAD"))
        && path.matches(".*:(acquire|campaign|claim|join)")
        && !target.matches(".*[?&]ticket=.*")
        && operations.stream().anyMatch(o -> o.path().contains(":") && o.serves("POST", path));
  }

  /** Returns the target of a reference, or the node itself if it is not a reference. */
  JsonNode resolve(JsonNode node) {
    JsonNode reference = node.get("$ref");
    return reference == null ? node : document.at(reference.asText().substring(1));
  }

  /** Returns the documented response with this status, or a missing node if there is none. */
  JsonNode response(Operation operation, int status) {
    return resolve(operation.node().path("responses").path(Integer.toString(status)));
  }

  /** Returns the problem codes that a response may have. */
  static List<String> codes(JsonNode response) {
    List<String> codes = new ArrayList<>();
    JsonNode exact = response.at("/content/application~1problem+json/schema/properties/code/enum");
    (exact.isArray() ? exact : response.path("x-codes")).forEach(code -> codes.add(code.asText()));
    return codes;
  }

  /** Returns the parameters, with references resolved. */
  List<JsonNode> parameters(Operation operation) {
    List<JsonNode> parameters = new ArrayList<>();
    operation.node().path("parameters").forEach(parameter -> parameters.add(resolve(parameter)));
    return parameters;
  }

  /**
   * Returns the target of the operation's example request: its path and the required query
   * parameters.
   */
  public String example(Operation operation) {
    String target = operation.path();
    StringBuilder query = new StringBuilder();
    for (JsonNode parameter : parameters(operation)) {
      String name = parameter.path("name").asText();
      String value = parameter.path("example").asText();
      if (parameter.path("in").asText().equals("path")) {
        target = target.replace("{" + name + "}", value);
      } else if (parameter.path("in").asText().equals("query") && parameter.has("example")) {
        query.append(query.isEmpty() ? '?' : '&').append(name).append('=').append(value);
      }
    }
    return target + query;
  }

  /** Returns the body of the operation's example request; it is empty if there is none. */
  public String exampleBody(Operation operation) {
    JsonNode content = operation.node().path("requestBody").path("content");
    for (JsonNode mediaType : content) {
      JsonNode example = mediaType.path("example");
      return example.isTextual() ? example.asText() : example.toString();
    }
    return "";
  }

  /**
   * Returns the ways in which {@code value} violates {@code schema}. A property that the schema
   * does not name also counts as a violation.
   */
  List<String> faults(JsonNode schema, JsonNode value) {
    Schema validator =
        compiled.computeIfAbsent(
            schema.toString(),
            text -> {
              ObjectNode closed = schema.deepCopy();
              close(closed);
              ObjectNode root = document.objectNode();
              root.putArray("allOf").add(closed);
              root.putObject("components").set("schemas", closedSchemas);
              return SCHEMAS.getSchema(root.toString(), InputFormat.JSON);
            });
    return messages(validator, value);
  }

  static List<String> messages(Schema schema, JsonNode value) {
    return schema.validate(value.toString(), InputFormat.JSON).stream()
        .map(Object::toString)
        .toList();
  }

  /** Forbids the properties and values that a schema does not name. */
  private static void close(JsonNode schema) {
    if (schema instanceof ObjectNode object
        && object.path("properties").isObject()
        && !object.has("$ref")
        && !object.path("additionalProperties").isObject()) {
      object.put("additionalProperties", false);
    }
    if (schema instanceof ObjectNode object && object.has("x-extensible-enum")) {
      object.set("enum", object.remove("x-extensible-enum"));
    }
    schema.forEach(Description::close);
  }
}
