package io.lockstep.http.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.http.openapi.Description.Operation;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the JSON fields of an operation with their meanings. A nested field has a dotted name. */
final class SchemaFields {
  private static final String JSON_SCHEMA = "/content/application~1json/schema";

  private final Description description;

  SchemaFields(Description description) {
    this.description = description;
  }

  /** All fields of the request body. */
  Map<String, String> ofBody(Operation operation) {
    Map<String, String> meanings = new LinkedHashMap<>();
    bodyFields(operation.node().at("/requestBody" + JSON_SCHEMA), "", meanings, new HashMap<>());
    return meanings;
  }

  /** The fields of the response 200 that have a description. */
  Map<String, String> ofResponse(Operation operation) {
    Map<String, String> meanings = new LinkedHashMap<>();
    responseFields(description.response(operation, 200).at(JSON_SCHEMA), "", meanings);
    return meanings;
  }

  /**
   * Collects all fields of a request body, also the nested ones.
   *
   * @param listed the schemas whose fields are in {@code meanings} already, with their field names
   */
  private void bodyFields(
      JsonNode reference,
      String prefix,
      Map<String, String> meanings,
      Map<JsonNode, String> listed) {
    JsonNode schema = description.resolve(reference);
    alternatives(schema).forEach(each -> bodyFields(each, prefix, meanings, listed));
    for (Map.Entry<String, JsonNode> property : schema.path("properties").properties()) {
      String name = prefix + property.getKey();
      JsonNode field = description.resolve(property.getValue());
      JsonNode nested = field.has("items") ? description.resolve(field.path("items")) : field;
      String first = nested.has("properties") ? listed.putIfAbsent(nested, name) : null;
      String meaning = meaning(property.getValue());
      if (first == null) {
        meanings.putIfAbsent(name, meaning);
        bodyFields(nested, name + ".", meanings, listed);
      } else {
        meanings.putIfAbsent(name, meaning + " The fields are those of `" + first + "`.");
      }
    }
  }

  private static List<JsonNode> alternatives(JsonNode schema) {
    return Stream.of("allOf", "anyOf", "oneOf")
        .flatMap(keyword -> schema.path(keyword).valueStream())
        .toList();
  }

  /** The description of a field. A field without one is described by its type. */
  private String meaning(JsonNode field) {
    JsonNode described = field.has("description") ? field : description.resolve(field);
    if (described.has("description")) {
      return described.path("description").asText();
    }
    String type = type(field);
    String items = description.resolve(field.path("items")).path("description").asText();
    return (Character.toUpperCase(type.charAt(0)) + type.substring(1) + ". " + items).strip();
  }

  private String type(JsonNode field) {
    JsonNode schema = description.resolve(field);
    if (schema.has("enum")) {
      return "one of " + join(schema.path("enum"), value -> "`" + value.asText() + "`", ", ");
    }
    if (field.path("$ref").asText().endsWith("/Duration")) {
      return "a duration, such as `\"15s\"`";
    }
    if (schema.has("contentEncoding")) {
      return "bytes in " + schema.path("contentEncoding").asText();
    }
    if (schema.has("items")) {
      return "an array; each item is " + type(schema.path("items"));
    }
    JsonNode types = schema.path("type");
    if (types.isMissingNode()) {
      return "any JSON value";
    }
    return types.isArray() ? join(types, SchemaFields::typeName, " or ") : typeName(types);
  }

  private static String typeName(JsonNode type) {
    return switch (type.asText()) {
      case "boolean" -> "`true` or `false`";
      case "null" -> "`null`";
      case "integer", "object", "array" -> "an " + type.asText();
      default -> "a " + type.asText();
    };
  }

  private static String join(JsonNode array, Function<JsonNode, String> text, String separator) {
    return array.valueStream().map(text).collect(Collectors.joining(separator));
  }

  /** Collects the fields of a response that have a description, each description once. */
  private void responseFields(JsonNode reference, String prefix, Map<String, String> meanings) {
    JsonNode schema = description.resolve(reference);
    schema.path("anyOf").forEach(alternative -> responseFields(alternative, prefix, meanings));
    for (Map.Entry<String, JsonNode> property : schema.path("properties").properties()) {
      JsonNode field = property.getValue();
      String meaning = field.path("description").asText();
      if (!meaning.isEmpty() && !meanings.containsValue(meaning)) {
        meanings.putIfAbsent(prefix + property.getKey(), meaning);
      }
      String nestedPrefix = prefix + property.getKey() + ".";
      responseFields(field.has("items") ? field.path("items") : field, nestedPrefix, meanings);
    }
  }
}
