package io.lockstep.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockstep.raft.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Gives each object of an OpenAPI document a name, and merges alternatives into one object, because
 * the generators of clients mishandle {@code anyOf} and {@code oneOf}. The merged object has the
 * name in the {@code title} of the alternatives, or replaces the first of them.
 */
final class FlatSchemas {
  private static final String PATH = "#/components/schemas/";
  private static final String BODY = "/content/application~1json/schema";

  private final ObjectNode document;
  private final ObjectNode schemas;
  private final List<ObjectNode> unions = new ArrayList<>();

  private FlatSchemas(ObjectNode document) {
    this.document = document;
    this.schemas = document.withObject("/components/schemas");
  }

  static void convert(ObjectNode document, List<JsonNode> operations) {
    FlatSchemas flat = new FlatSchemas(document);
    for (Map.Entry<String, JsonNode> schema : List.copyOf(flat.schemas.properties())) {
      flat.nameParts((ObjectNode) schema.getValue(), schema.getKey());
    }
    flat.schemas.forEach(flat::copyTarget);
    operations.forEach(flat::nameBodies);
    flat.mergeUnions();
  }

  /** The target of a reference, or the node itself if it is not a reference. */
  static JsonNode resolve(JsonNode document, JsonNode node) {
    return node.has("$ref") ? document.at(node.get("$ref").asText().substring(1)) : node;
  }

  /** The values of an enumeration or a constant; none for another schema. */
  static ArrayNode valuesOf(ObjectNode schema) {
    ArrayNode values = schema.arrayNode();
    schema.path("enum").forEach(values::add);
    return schema.has("const") ? values.add(schema.get("const")) : values;
  }

  /** A client in Java does not compile if a reference leads to another reference. */
  private void copyTarget(JsonNode component) {
    if (component instanceof ObjectNode alias && alias.has("$ref")) {
      JsonNode target = resolve(document, alias).deepCopy();
      alias.remove("$ref");
      target.properties().forEach(field -> alias.putIfAbsent(field.getKey(), field.getValue()));
    }
  }

  private void nameBodies(JsonNode operation) {
    String id = capitalize(operation.get("operationId").asText());
    name(operation.at("/requestBody" + BODY), id + "Body");
    JsonNode responses = operation.get("responses");
    if (responses.has("202")) {
      shareSuccessType((ObjectNode) responses);
    }
    responses.forEach(response -> name(resolve(document, response).at(BODY), id + "Result"));
  }

  /** Gives 200 and 202 one type, because most generators have one for all successes. */
  private void shareSuccessType(ObjectNode responses) {
    JsonNode success = resolve(document, responses.get("200")).at(BODY);
    JsonNode queued = resolve(document, responses.get("202")).deepCopy();
    success.withArrayProperty("anyOf").add(queued.at(BODY));
    queued.withObject("/content/application~1json").set("schema", success);
    responses.set("202", queued);
  }

  /** Moves an object to the components, and leaves a reference. */
  private void name(JsonNode node, String name) {
    if (node instanceof ObjectNode schema) {
      nameParts(schema, name);
      if (schema.path("type").asText().equals("object") && !schema.path("properties").isEmpty()) {
        Invariant.check(!schemas.has(name), "the name for an inner object is unused");
        schemas.set(name, schema.deepCopy());
        refer(schema, name);
      }
    }
  }

  private void nameParts(ObjectNode schema, String name) {
    name(schema.path("items"), name + "Item");
    for (Map.Entry<String, JsonNode> field : schema.path("properties").properties()) {
      name(field.getValue(), name + capitalize(field.getKey()));
    }
    if (alternatives(schema).findAny().isPresent()
        && alternatives(schema).allMatch(each -> each.has("$ref"))) {
      unions.add(schema);
    } else {
      schema.remove(List.of("anyOf", "oneOf"));
    }
  }

  private void mergeUnions() {
    ObjectNode merged = document.objectNode();
    for (ObjectNode union : unions) {
      List<JsonNode> references = alternatives(union).toList();
      if (!references.isEmpty()) {
        String first = references.getFirst().get("$ref").asText().substring(PATH.length());
        String name = union.path("title").asText(first);
        ObjectNode object = resolve(document, references.getFirst()).deepCopy();
        references.forEach(other -> merge(object, resolve(document, other)));
        JsonNode earlier = merged.replace(name, object);
        Invariant.check(earlier == null || earlier.equals(object), "a name has one merged object");
        refer(union, name);
      }
    }
    schemas.setAll(merged);
  }

  /** A field stays required if both objects require it. */
  private static void merge(ObjectNode object, JsonNode other) {
    List<JsonNode> required = other.path("required").valueStream().toList();
    object.withArray("required").removeIf(name -> !required.contains(name));
    ObjectNode fields = object.withObject("properties");
    for (Map.Entry<String, JsonNode> field : other.path("properties").properties()) {
      ObjectNode added = field.getValue().deepCopy();
      if (fields.putIfAbsent(field.getKey(), added) instanceof ObjectNode present
          && !valuesOf(present).isEmpty()) {
        List<JsonNode> values =
            Stream.concat(valuesOf(present).valueStream(), valuesOf(added).valueStream())
                .distinct()
                .toList();
        present.putArray("enum").addAll(values);
        present.remove("const");
      }
    }
  }

  private static Stream<JsonNode> alternatives(JsonNode schema) {
    return Stream.of("anyOf", "oneOf").flatMap(keyword -> schema.path(keyword).valueStream());
  }

  private static void refer(ObjectNode schema, String name) {
    schema.retain("description").put("$ref", PATH + name);
  }

  /** Turns {@code would_refuse} into {@code WouldRefuse}. */
  private static String capitalize(String name) {
    StringBuilder capitalized = new StringBuilder();
    for (String word : name.split("_", -1)) {
      capitalized.append(Character.toUpperCase(word.charAt(0))).append(word.substring(1));
    }
    return capitalized.toString();
  }
}
