package io.lockstep.http.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.http.ApiDescription;
import io.lockstep.http.openapi.Description.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks responses against the exact OpenAPI document and against the published one, with the
 * schemas of both closed. Records which documented responses occurred.
 */
public final class Contract {
  /** Headers of HTTP itself, which the document does not list. */
  private static final Set<String> HTTP_HEADERS =
      Set.of("content-type", "content-length", "transfer-encoding", "connection", "date");

  final Description description = new Description();
  private final Description published = new Description(ApiDescription.published());
  private final Map<String, Set<Integer>> seen = new TreeMap<>();
  private final Map<String, Set<String>> seenCodes = new TreeMap<>();
  private final List<String> faults = new ArrayList<>();

  /** Sends a request, and checks its response against the document and this status. */
  Response request(
      RawHttpClient http, int status, String method, String target, String body, String... headers)
      throws IOException {
    Response response = http.call(method, target, body, headers);
    expect(status, method, target, response);
    return response;
  }

  /** Checks a response against the document and this status. */
  public void expect(int status, String method, String target, Response response)
      throws IOException {
    if (response.status() != status) {
      fault(method + " " + target + " should respond with " + status, response);
    }
    check(method, target, response);
  }

  /** Checks a response against the document. */
  public void check(String method, String target, Response response) throws IOException {
    Operation operation = description.operationFor(method, target);
    if (operation == null) {
      fault(method + " " + target + " is not documented", response);
      return;
    }
    JsonNode documented = description.response(operation, response.status());
    if (documented.isMissingNode()) {
      fault(operation + " should not respond with " + response.status(), response);
      return;
    }
    seen.computeIfAbsent(operation.toString(), none -> new TreeSet<>()).add(response.status());
    if (isProblem(response) && !method.equals("HEAD")) {
      String code = response.json().path("code").asText();
      seenCodes.computeIfAbsent(operation.toString(), none -> new TreeSet<>()).add(code);
    }
    checkHeaders(operation, documented, response);
    checkBody(description, operation, documented, response, method.equals("HEAD"));
    JsonNode forClients =
        published.response(published.operation(operation.id()), response.status());
    checkBody(published, operation, forClients, response, method.equals("HEAD"));
  }

  /** Returns the documented statuses that did not occur, by operation. */
  Map<String, Set<Integer>> unseen() {
    Map<String, Set<Integer>> unseen = new TreeMap<>();
    for (Operation operation : description.operations()) {
      Set<Integer> statuses = new TreeSet<>();
      operation
          .node()
          .path("responses")
          .fieldNames()
          .forEachRemaining(status -> statuses.add(Integer.parseInt(status)));
      statuses.removeAll(seen.getOrDefault(operation.toString(), Set.of()));
      if (!statuses.isEmpty()) {
        unseen.put(operation.toString(), statuses);
      }
    }
    return unseen;
  }

  private static boolean isProblem(Response response) {
    String type = response.header("Content-Type");
    return type != null && type.startsWith("application/problem+json");
  }

  /** Whether an operation has returned this problem code. */
  boolean hasSeen(Operation operation, String code) {
    return seenCodes.getOrDefault(operation.toString(), Set.of()).contains(code);
  }

  /** Returns the differences between the responses and the document. */
  public List<String> faults() {
    return faults;
  }

  private void checkHeaders(Operation operation, JsonNode documented, Response response) {
    Map<String, JsonNode> headers = new TreeMap<>();
    for (Map.Entry<String, JsonNode> header : documented.path("headers").properties()) {
      headers.put(header.getKey().toLowerCase(Locale.ROOT), description.resolve(header.getValue()));
    }
    for (Map.Entry<String, JsonNode> header : headers.entrySet()) {
      String value = response.headers().get(header.getKey());
      if (value == null) {
        if (header.getValue().path("required").asBoolean()) {
          fault(operation + " should have the header " + header.getKey(), response);
        }
      } else {
        checkValue(
            description,
            operation,
            header.getKey(),
            header.getValue().path("schema"),
            new TextNode(value),
            response);
      }
    }
    for (String name : response.headers().keySet()) {
      if (!headers.containsKey(name) && !HTTP_HEADERS.contains(name)) {
        fault(operation + " should not have the header " + name, response);
      }
    }
  }

  private void checkBody(
      Description document,
      Operation operation,
      JsonNode documented,
      Response response,
      boolean headOnly)
      throws IOException {
    String type = response.header("Content-Type");
    JsonNode content = documented.path("content");
    if (type == null || content.isMissingNode()) {
      if (type != null || !content.isMissingNode()) {
        fault(operation + " has an undocumented content type, or none", response);
      }
      return;
    }
    JsonNode mediaType = mediaTypeOf(content, type);
    if (mediaType == null) {
      fault(operation + " should not have the content type " + type, response);
    } else if (!headOnly && (type.endsWith("/json") || type.endsWith("+json"))) {
      checkValue(document, operation, "body", mediaType.path("schema"), response.json(), response);
    }
  }

  private static @Nullable JsonNode mediaTypeOf(JsonNode content, String type) {
    int semicolon = type.indexOf(';');
    JsonNode exact = content.get(semicolon < 0 ? type : type.substring(0, semicolon));
    return exact == null ? content.get("*/*") : exact;
  }

  private void checkValue(
      Description document,
      Operation operation,
      String part,
      JsonNode schema,
      JsonNode value,
      Response response) {
    if (!schema.isMissingNode()) {
      for (String fault : document.faults(schema, value)) {
        fault(operation + ": " + part + ": " + fault, response);
      }
    }
  }

  /** Adds an error that belongs to no single response. */
  void fault(String message) {
    faults.add(message);
  }

  private void fault(String message, Response response) {
    String text = response.text();
    faults.add(
        message
            + "\n   "
            + response.status()
            + " "
            + response.headers()
            + "\n   "
            + text.substring(0, Math.min(text.length(), 600)));
  }
}
