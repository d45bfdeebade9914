package io.lockstep.http.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.http.openapi.Description.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates the reference page of all operations from the OpenAPI document. */
final class ReferencePage {
  /** Parameters of many operations, which the page explains once. */
  private static final List<String> COMMON =
      List.of(
          "consistency",
          "min_revision",
          "max_staleness",
          "redirect",
          "Request-Timeout",
          "Idempotency-Key",
          "If-Match",
          "If-None-Match",
          "if_revision",
          "return",
          "If-Lock",
          "If-Leader",
          "If-Permit",
          "If-Claim",
          "If-Shard");

  /** Statuses that the table of common responses explains. */
  private static final List<String> COMMON_STATUSES =
      List.of("307", "400", "401", "403", "406", "408", "413", "414", "415", "431");

  /** Codes of status 422 that the table of common responses explains. */
  private static final List<String> COMMON_CODES =
      List.of(
          "key-length",
          "name-length",
          "duration-out-of-range",
          "request-mismatch",
          "request-superseded");

  private static final String INTRODUCTION =
      """
      # HTTP API: operations

      This page lists the parameters, fields, statuses and error codes of each operation.
      [HTTP API](http-api.md) explains the concepts, [errors](errors.md) each error code, and \
      [limits](../limits.md) the sizes and counts.
      The examples use `H=http://127.0.0.1:8400`.
      A key in a path can also be given as `?key_b64=BASE64` on the path without it.

      Every node serves this description as pages at `/docs` and as OpenAPI 3.1 at `/openapi.json`.

      """;

  private static final String LAST_COMMON_RESPONSES =
      """
      | 422 | `key-length`, `name-length`, `duration-out-of-range`, `request-mismatch`, \
      `request-superseded` | A key or \
      name is empty or too long, a duration is out of range, or the `Idempotency-Key` \
      was used for another request or is superseded. |
      | 429 | `too-many-connections`, `answers-full`, `prefix-quota-exceeded`, \
      `user-quota-exceeded`, `rate-limited` | Too many connections are open, a prefix or the user \
      has reached a limit of its quota, or the \
      table of stored answers is full and the request has an `Idempotency-Key`. |
      | 503 | `no-leader`, `overloaded`, `shutting-down`, `diverged`; reads: `too-stale` | This \
      node cannot serve the request now. Nothing was changed. |
      | 504 | writes: `outcome-unknown`; reads: `not-confirmed`, `revision-not-reached` | The \
      outcome of the write is unknown, or the state could not be confirmed in time. |
      | 507 | `quota-exceeded`, `no-space` | The state has reached its quota, or the disk of the \
      log is nearly full. Deletes and releases still work. |
      """;

  private final Description description;
  private final StringBuilder page = new StringBuilder();

  ReferencePage(Description description) {
    this.description = description;
  }

  String text() {
    page.append(INTRODUCTION).append("## Common parameters and headers\n\n");
    Map<String, String> common = new LinkedHashMap<>();
    COMMON.forEach(name -> common.put(name, descriptionOf(name)));
    table("Name", common);
    writeCommonResponses();
    for (JsonNode tag : description.document.path("tags")) {
      page.append("\n## ").append(tag.path("description").asText()).append('\n');
      for (Operation operation : description.operations()) {
        boolean alternativePath = operation.id().endsWith("ByBase64");
        if (!alternativePath && operation.node().path("tags").path(0).equals(tag.path("name"))) {
          write(operation);
        }
      }
    }
    return page.toString();
  }

  /** Returns the description of a parameter from the first operation that has it. */
  private String descriptionOf(String name) {
    return description.operations().stream()
        .flatMap(operation -> description.parameters(operation).stream())
        .filter(parameter -> parameter.path("name").asText().equals(name))
        .map(parameter -> parameter.path("description").asText())
        .findFirst()
        .orElseThrow();
  }

  /** Writes a table and an empty line, or nothing if there are no rows. */
  private void table(String heading, Map<String, String> rows) {
    if (rows.isEmpty()) {
      return;
    }
    page.append("| ").append(heading).append(" | Meaning |\n| --- | --- |\n");
    rows.forEach((name, meaning) ->
        page.append("| `").append(name).append("` | ").append(meaning).append(" |\n"));
    page.append('\n');
  }

  private void writeCommonResponses() {
    page.append("## Common responses\n\n| Status | Codes | Meaning |\n| --- | --- | --- |\n");
    COMMON_STATUSES.forEach(this::writeCommonResponse);
    page.append(LAST_COMMON_RESPONSES);
  }

  private void writeCommonResponse(String status) {
    for (Operation operation : description.operations()) {
      JsonNode node = operation.node().path("responses").path(status);
      if (node.has("$ref")) {
        JsonNode response = description.resolve(node);
        page.append("| ").append(status).append(" | ").append(codes(response)).append(" | ");
        page.append(response.path("description").asText()).append(" |\n");
        return;
      }
    }
  }

  private static String codes(JsonNode response) {
    return Description.codes(response).stream()
        .map(code -> "`" + code + "`")
        .reduce((a, b) -> a + ", " + b)
        .orElse("");
  }

  private void write(Operation operation) {
    JsonNode node = operation.node();
    page.append("\n### `").append(operation).append("`\n\n");
    page.append("**").append(node.path("summary").asText()).append(".** ");
    page.append(node.path("description").asText().trim()).append("\n\n");
    parameters(operation);
    page.append("| Status | Meaning |\n| --- | --- |\n");
    for (Map.Entry<String, JsonNode> entry : node.path("responses").properties()) {
      JsonNode response = description.resolve(entry.getValue());
      if (isOwn(entry.getKey(), response)) {
        page.append("| ").append(entry.getKey());
        String codes = codes(response);
        page.append(codes.isEmpty() ? "" : " " + codes);
        page.append(" | ").append(response.path("description").asText()).append(" |\n");
      }
    }
    page.append('\n');
    if (operation.method().equals("GET")) {
      Map<String, String> responseFields = new LinkedHashMap<>();
      JsonNode success = description.response(operation, 200);
      fields(success.at("/content/application~1json/schema"), "", responseFields);
      table("Field of the response", responseFields);
    }
    page.append("```\n").append(curl(operation)).append("\n```\n");
  }

  /**
   * Whether this response is specific to its operation, and not in the table of common responses.
   */
  private static boolean isOwn(String status, JsonNode response) {
    List<String> codes = Description.codes(response);
    return switch (status) {
      case "503", "504", "507" -> false;
      case "422" -> !COMMON_CODES.containsAll(codes);
      case "429" -> codes.size() > 2;
      default -> !COMMON_STATUSES.contains(status);
    };
  }

  private void parameters(Operation operation) {
    List<String> common = new ArrayList<>();
    Map<String, String> own = new LinkedHashMap<>();
    for (JsonNode parameter : description.parameters(operation)) {
      String name = parameter.path("name").asText();
      if (COMMON.contains(name)) {
        common.add("`" + name + "`");
      } else if (!parameter.path("in").asText().equals("path")) {
        own.put(name, parameter.path("description").asText());
      }
    }
    table("Parameter", own);
    Map<String, String> body = new LinkedHashMap<>();
    JsonNode schema = operation.node().at("/requestBody/content/application~1json/schema");
    bodyFields(schema, "", body, new HashMap<>());
    table("Field of the body", body);
    if (!common.isEmpty()) {
      page.append("Common parameters: ").append(String.join(", ", common)).append(".\n\n");
    }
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
    return types.isArray() ? join(types, ReferencePage::typeName, " or ") : typeName(types);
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
  private void fields(JsonNode reference, String prefix, Map<String, String> meanings) {
    JsonNode schema = description.resolve(reference);
    schema.path("anyOf").forEach(alternative -> fields(alternative, prefix, meanings));
    for (Map.Entry<String, JsonNode> property : schema.path("properties").properties()) {
      JsonNode field = property.getValue();
      String meaning = field.path("description").asText();
      if (!meaning.isEmpty() && !meanings.containsValue(meaning)) {
        meanings.putIfAbsent(prefix + property.getKey(), meaning);
      }
      String nestedPrefix = prefix + property.getKey() + ".";
      fields(field.has("items") ? field.path("items") : field, nestedPrefix, meanings);
    }
  }

  private String curl(Operation operation) {
    StringBuilder line = new StringBuilder("curl");
    if (operation.id().startsWith("watch")) {
      line.append(" -N");
    }
    if (!operation.method().equals("GET")) {
      line.append(" -X ").append(operation.method());
    }
    String target = description.example(operation);
    line.append(target.contains("?") ? " \"$H" + target + "\"" : " $H" + target);
    String body = description.exampleBody(operation);
    if (!body.isEmpty() && !body.equals("{}")) {
      line.append(body.startsWith("{") ? " -d '" + body + "'" : " -d " + body);
    }
    return line.toString();
  }
}
