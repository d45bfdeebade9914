package io.lockstep.http.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.http.openapi.Description.Operation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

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
          "If-Shard",
          "time_zone",
          "Lockstep-Result",
          "Lockstep-Digest");

  private static final List<String> USUAL_OF_GET =
      List.of("consistency", "min_revision", "max_staleness", "redirect", "Request-Timeout");
  private static final List<String> USUAL_OF_OTHERS =
      List.of("Idempotency-Key", "redirect", "Request-Timeout");

  /** Codes whose cause depends on the operation. The page of errors explains all others. */
  private static final Set<String> GENERAL_CODES =
      Set.of(
          "not-allowed",
          "too-many-items",
          "name-not-found",
          "name-in-use",
          "member-not-found",
          "no-such-route");

  private static final String INTRODUCTION =
      """
      # HTTP API: operations

      This page lists the parameters, fields, statuses and error codes of each operation.
      [HTTP API](http-api.md) explains the concepts, and [limits](../limits.md) the sizes and \
      counts.
      Every node serves the same description as pages at `/docs` and as OpenAPI 3.1 at \
      `/openapi.json`.

      - The examples use `H=http://127.0.0.1:8400`. An operation has one if its request needs more \
      than the method and the path.
      - Instead of putting a key into the path, you can leave it out and add `?key_b64=BASE64`.
      - Unless an operation names another cost, a `GET` costs [a read](#get-v1kvkey), and any \
      other method one log entry. A report on locks also takes time to compute.

      ## Common parameters and headers

      Many operations share the following parameters and headers. An operation accepts the usual \
      ones of its method, unless its section has a line "Common parameters". In that case, it \
      accepts only the common parameters that the line names.

      | Method | Usual parameters |
      | --- | --- |
      | `GET` | %s |
      | any other | %s |

      | Name | Meaning |
      | --- | --- |
      """
          .formatted(codeList(USUAL_OF_GET), codeList(USUAL_OF_OTHERS));

  private static final String COMMON_RESPONSES =
      """

      ## Common responses

      An operation can return the statuses in its own section, and those of each row below that \
      applies to it. If it never returns one of the codes below, its section names that code \
      after "Never". [Error codes](errors.md) explains each code.

      | Operations | Statuses |
      | --- | --- |
      | with `redirect` | 307: send the request to the leader at `Location`. Nothing was changed |
      """;

  private final Description description;
  private final SchemaFields fields;
  private final Map<String, String> statusOfCode = new HashMap<>();
  private final ItemList parameters = new ItemList();
  private final ItemList bodyFields = new ItemList();
  private final ItemList statuses = new ItemList();
  private final ItemList responseFields = new ItemList();
  private final StringBuilder page = new StringBuilder();

  ReferencePage(Description description) {
    this.description = description;
    fields = new SchemaFields(description);
    for (Operation operation : description.operations()) {
      responses(operation)
          .forEach((status, response) ->
              Description.codes(response).forEach(code -> statusOfCode.putIfAbsent(code, status)));
    }
  }

  String text() {
    page.append(INTRODUCTION);
    COMMON.forEach(name -> row(code(name), descriptionOf(name)));
    page.append(COMMON_RESPONSES);
    CommonError.ALL.forEach(error -> row(error.scope(), withStatuses(error.codes())));
    for (JsonNode tag : description.document.path("tags")) {
      page.append("\n## ").append(tag.path("description").asText()).append('\n');
      for (Operation operation : description.operations()) {
        if (hasSection(operation)
            && operation.node().path("tags").path(0).equals(tag.path("name"))) {
          write(operation);
        }
      }
    }
    return page.toString();
  }

  /** The introduction covers the operations that only take their key in base64. */
  static boolean hasSection(Operation operation) {
    return !operation.id().endsWith("ByBase64");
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

  private void write(Operation operation) {
    JsonNode node = operation.node();
    boolean isGet = operation.method().equals("GET");
    String usualCost = isGet ? "Cost: that of a read." : "Cost: one log entry.";
    String text = node.path("description").asText().strip();
    if (text.endsWith(usualCost)) {
      text = text.substring(0, text.length() - usualCost.length()).strip();
    }
    paragraph("### " + code(operation.toString()));
    paragraph("**" + node.path("summary").asText() + ".** " + text);
    writeParameters(operation);
    list("Body", bodyFields.items(operation, withNamesAsCode(fields.ofBody(operation))));
    writeStatuses(operation);
    if (isGet) {
      Map<String, String> meanings = withNamesAsCode(fields.ofResponse(operation));
      list("Response fields", responseFields.items(operation, meanings));
    }
    writeExample(operation);
  }

  private void writeParameters(Operation operation) {
    List<String> common = new ArrayList<>();
    Map<String, String> own = new LinkedHashMap<>();
    for (JsonNode parameter : description.parameters(operation)) {
      String name = parameter.path("name").asText();
      if (COMMON.contains(name)) {
        common.add(name);
      } else if (!parameter.path("in").asText().equals("path")) {
        own.put(code(name), parameter.path("description").asText());
      }
    }
    list("Parameters", parameters.items(operation, own));
    List<String> usual = operation.method().equals("GET") ? USUAL_OF_GET : USUAL_OF_OTHERS;
    if (!Set.copyOf(common).equals(Set.copyOf(usual))) {
      String names = common.isEmpty() ? "none" : codeList(common);
      paragraph("[Common parameters](#common-parameters-and-headers): " + names + ".");
    }
  }

  /** Writes what the table of common responses does not say about this operation. */
  private void writeStatuses(Operation operation) {
    List<String> common = CommonError.codesOf(description, operation);
    List<String> never = new ArrayList<>(common);
    Map<String, String> explained = new LinkedHashMap<>();
    List<String> named = new ArrayList<>();
    Map<String, JsonNode> responses = responses(operation);
    responses.remove("307");
    for (Map.Entry<String, JsonNode> response : responses.entrySet()) {
      List<String> codes = Description.codes(response.getValue());
      List<String> own = codes.stream().filter(code -> !common.contains(code)).toList();
      String name = (response.getKey() + " " + codeList(own)).strip();
      never.removeAll(codes);
      if (codes.isEmpty() || own.stream().anyMatch(GENERAL_CODES::contains)) {
        explained.put(name, response.getValue().path("description").asText());
      } else if (!own.isEmpty()) {
        named.add(name);
      }
    }
    List<String> items = new ArrayList<>(statuses.items(operation, explained));
    if (!named.isEmpty()) {
      items.add(String.join("; ", named));
    }
    if (!never.isEmpty()) {
      items.add("Never " + codeList(never));
    }
    list("Statuses", items);
  }

  private void writeExample(Operation operation) {
    String target = description.example(operation);
    String body = description.exampleBody(operation);
    boolean hasBody = !body.isEmpty() && !body.equals("{}");
    boolean streams = operation.id().startsWith("watch");
    if (!hasBody && !streams && !target.contains("?")) {
      return;
    }
    StringBuilder line = new StringBuilder(streams ? "curl -N" : "curl");
    if (!operation.method().equals("GET")) {
      line.append(" -X ").append(operation.method());
    }
    line.append(target.contains("?") ? " \"$H" + target + "\"" : " $H" + target);
    if (hasBody) {
      line.append(body.startsWith("{") ? " -d '" + body + "'" : " -d " + body);
    }
    paragraph("```\n" + line + "\n```");
  }

  /** The responses by their status, with references resolved. */
  private Map<String, JsonNode> responses(Operation operation) {
    Map<String, JsonNode> responses = new TreeMap<>();
    for (Map.Entry<String, JsonNode> entry : operation.node().path("responses").properties()) {
      responses.put(entry.getKey(), description.resolve(entry.getValue()));
    }
    return responses;
  }

  private String withStatuses(List<String> codes) {
    Map<String, List<String>> byStatus = new TreeMap<>();
    for (String code : codes) {
      String status = Objects.requireNonNull(statusOfCode.get(code), code);
      byStatus.computeIfAbsent(status, _ -> new ArrayList<>()).add(code);
    }
    return byStatus.entrySet().stream()
        .map(status -> status.getKey() + " " + codeList(status.getValue()))
        .collect(Collectors.joining("; "));
  }

  private void row(String first, String second) {
    page.append("| ").append(first).append(" | ").append(second).append(" |\n");
  }

  /** Writes a list below its title, or nothing if there are no items. */
  private void list(String title, List<String> items) {
    if (!items.isEmpty()) {
      paragraph(title + ":\n\n- " + String.join("\n- ", items));
    }
  }

  private void paragraph(String text) {
    page.append('\n').append(text).append('\n');
  }

  private static Map<String, String> withNamesAsCode(Map<String, String> meanings) {
    Map<String, String> renamed = new LinkedHashMap<>();
    meanings.forEach((name, meaning) -> renamed.put(code(name), meaning));
    return renamed;
  }

  private static String codeList(Collection<String> names) {
    return names.stream().map(ReferencePage::code).collect(Collectors.joining(", "));
  }

  private static String code(String text) {
    return "`" + text + "`";
  }
}
