package io.lockstep.http;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/**
 * Turns the exact description of this version into the one at {@code /openapi.json}, from which
 * users generate clients. There each object is {@linkplain FlatSchemas flat and has a name}, each
 * integer has 64 bits, and a response may gain fields and values.
 */
final class PublishedDescription {
  private static final String PROBLEM = "/content/application~1problem+json/schema";

  private final ObjectNode document;
  private final List<JsonNode> operations;

  private PublishedDescription(ObjectNode document) {
    this.document = document;
    this.operations = document.get("paths").findParents("operationId");
  }

  /** Changes {@code document}, and returns it. */
  static ObjectNode convert(ObjectNode document) {
    new PublishedDescription(document).convert();
    return document;
  }

  private void convert() {
    document.findParents("content").forEach(PublishedDescription::moveCodes);
    document.findParents("allowEmptyValue").forEach(PublishedDescription::makeBoolean);
    schemasOf("requestBody").forEach(PublishedDescription::preferInteger);
    FlatSchemas.convert(document, operations);
    schemasOf("responses").forEach(PublishedDescription::open);
    schemasOf("parameters", "requestBody", "responses").forEach(PublishedDescription::setType);
    Set<ObjectNode> used = schemasOf("parameters", "requestBody", "responses");
    document.withObject("/components/schemas").removeIf(schema -> !used.contains(schema));
    Set<String> references = Set.copyOf(document.findValuesAsText("$ref"));
    document
        .withObject("/components/responses")
        .properties()
        .removeIf(response -> !references.contains("#/components/responses/" + response.getKey()));
  }

  /** Lists the codes of an error in its response, so that all errors have one type. */
  private static void moveCodes(JsonNode node) {
    if (node.at(PROBLEM + "/properties/code/enum") instanceof ArrayNode codes) {
      ObjectNode response = (ObjectNode) node;
      response.withObject(PROBLEM).remove("properties");
      response.set("x-codes", codes);
      describeValues(response, "Codes", codes);
    }
  }

  /** A generated client writes a flag as {@code true} or {@code false}, and never alone. */
  private static void makeBoolean(JsonNode flag) {
    ObjectNode parameter = (ObjectNode) flag;
    parameter.remove("allowEmptyValue");
    parameter.putObject("schema").put("type", "boolean");
    if (parameter.has("example")) {
      parameter.put("example", true);
    }
  }

  /** A generated client needs one type for a number that a request may also give as text. */
  private static void preferInteger(ObjectNode schema) {
    if (schema.at("/type/0").asText().equals("integer")) {
      schema.put("type", "integer").remove(List.of("pattern", "examples"));
    }
  }

  /** Lets a client accept the responses of later versions. */
  private static void open(ObjectNode schema) {
    if (schema.has("properties")) {
      schema.put("additionalProperties", true);
    }
    ArrayNode values = FlatSchemas.valuesOf(schema);
    if (!values.isEmpty()) {
      setType(schema);
      schema.remove(List.of("enum", "const"));
      schema.set("x-extensible-enum", values);
      describeValues(schema, "Values so far", values);
    }
    schema.remove(List.of("maxItems", "maxLength"));
  }

  /** Gives a schema one type, or none if its value has several. */
  private static void setType(ObjectNode schema) {
    ArrayNode values = FlatSchemas.valuesOf(schema);
    if (!values.isEmpty()) {
      JsonNode first = values.get(0);
      schema.put("type", first.isTextual() ? "string" : first.isBoolean() ? "boolean" : "integer");
    }
    JsonNode type = schema.path("type");
    if (type.asText().equals("integer")) {
      schema.put("format", "int64");
    } else if (type.valueStream().filter(each -> !each.asText().equals("null")).count() > 1) {
      schema.retain("description");
    }
  }

  private static void describeValues(ObjectNode node, String label, ArrayNode values) {
    String list =
        values.valueStream().map(each -> "`" + each.asText() + "`").collect(joining(", "));
    String text = node.path("description").asText() + " " + label + ": " + list + ".";
    node.put("description", text.strip());
  }

  /** The schemas that these parts of the operations use, at any depth and through references. */
  private Set<ObjectNode> schemasOf(String... parts) {
    Set<ObjectNode> found = Collections.newSetFromMap(new IdentityHashMap<>());
    for (String part : parts) {
      operations.forEach(operation -> findSchemas(operation.path(part), found));
    }
    return found;
  }

  private void findSchemas(JsonNode node, Set<ObjectNode> found) {
    if (node.has("schema")) {
      addSchema(node.get("schema"), found);
    } else if (node.has("$ref")) {
      findSchemas(FlatSchemas.resolve(document, node), found);
    } else {
      node.forEach(child -> findSchemas(child, found));
    }
  }

  private void addSchema(JsonNode node, Set<ObjectNode> found) {
    if (node instanceof ObjectNode schema && found.add(schema)) {
      addSchema(FlatSchemas.resolve(document, schema), found);
      addSchema(schema.path("items"), found);
      addSchema(schema.path("additionalProperties"), found);
      schema.path("properties").forEach(property -> addSchema(property, found));
    }
  }
}
