package io.lockstep.http.openapi;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.http.openapi.Description.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Sends invalid values for each parameter, field and header of each operation, one at a time. */
final class WrongRequests {
  /** The idempotency key of an earlier request. */
  static final String USED_KEY = "taken";

  private static final String SHORT_TIMEOUT = "Request-Timeout: 100ms";
  private static final String TOO_LONG = "k".repeat(8_193);
  private static final List<String> VALUES = List.of("", "***", "5", "25h", TOO_LONG);
  private static final List<String> FIELDS =
      List.of("[]", "5", "\"5\"", "\"\"", "\"25h\"", "\"1ms\"", "\"" + TOO_LONG + "\"", "[\"a\"]");
  private static final List<String> BODIES =
      List.of("", "{", "[]", "{}", "{\"unknown\":1}", "{\"a\":1,\"a\":2}");
  private static final List<String> HEADERS =
      List.of(
          "Request-Timeout: 5",
          "Request-Timeout: 2m",
          "Request-Timeout: 1s\r\nRequest-Timeout: 2s",
          "If-Match: 1",
          "If-Lock: a",
          "Last-Event-ID: x",
          "Idempotency-Key:",
          "Idempotency-Key: " + USED_KEY,
          "Idempotency-Key: lockstep-session:used:1",
          "Idempotency-Key: \u00e4");

  private final Contract contract;
  private final RawHttpClient http;
  private final ObjectMapper mapper = new ObjectMapper();

  WrongRequests(Contract contract, RawHttpClient http) {
    this.contract = contract;
    this.http = http;
  }

  void run() throws IOException {
    for (int i = 0; i < 10; i++) {
      // Create some revisions, so that no request with an odd number waits for a future revision.
      http.put("/v1/kv/revision", Integer.toString(i));
    }
    http.put("/v1/kv/a", "x", "Idempotency-Key: " + USED_KEY);
    http.put("/v1/kv/a", "x", "Idempotency-Key: lockstep-session:used:2");
    for (Operation operation : contract.description.operations()) {
      String body =
          contract.description.exampleBody(operation).replaceAll(",\"wait\":\"\\d+s\"", "");
      for (String target : targets(operation)) {
        send(operation, target, body, SHORT_TIMEOUT);
      }
      for (String header : HEADERS) {
        // The example names a voter that does not exist, which the node would refuse first.
        String bodyWithoutVoter = operation.id().equals("transferLeadership") ? "" : body;
        // Only the state machine refuses a used key, so a short timeout could come first.
        boolean awaitsLog = header.startsWith("Idempotency-Key") && takesKey(operation);
        boolean hasOwnTimeout = header.startsWith("Request-Timeout");
        String timeout = awaitsLog ? "Request-Timeout: 30s" : SHORT_TIMEOUT;
        String headers = hasOwnTimeout ? header : header + "\r\n" + timeout;
        send(operation, contract.description.example(operation), bodyWithoutVoter, headers);
      }
      if (operation.node().at("/requestBody/content").has("application/json")) {
        for (String invalidBody : bodies(operation, body)) {
          send(operation, contract.description.example(operation), invalidBody, SHORT_TIMEOUT);
        }
      }
      String head = " HTTP/1.1\r\nHost: localhost\r\n";
      String target = contract.description.example(operation);
      String twoLengths = "Content-Length: 1\r\nContent-Length: 2\r\n\r\nx";
      contract.check(
          operation.method(),
          target,
          http.raw(operation.method() + " " + target + head + twoLengths));
    }
  }

  private boolean takesKey(Operation operation) {
    return contract.description.parameters(operation).stream()
        .anyMatch(parameter -> parameter.path("name").asText().equals("Idempotency-Key"));
  }

  private void send(Operation operation, String target, String body, String header)
      throws IOException {
    try (RawHttpClient.Connection connection = http.connect()) {
      connection.send(operation.method(), target, body.getBytes(UTF_8), header);
      contract.check(operation.method(), target, connection.answerOrStreamHead(false));
    }
  }

  private List<String> targets(Operation operation) {
    String example = contract.description.example(operation);
    List<String> targets = new ArrayList<>();
    targets.add(with(example, "%zz=1"));
    for (JsonNode parameter : contract.description.parameters(operation)) {
      String name = parameter.path("name").asText();
      switch (parameter.path("in").asText()) {
        case "query" -> {
          VALUES.forEach(value -> targets.add(with(without(example, name), name + "=" + value)));
          targets.add(with(without(example, name), name + "=1&" + name + "=1"));
        }
        case "path" -> {
          String path = operation.path();
          for (String value : List.of("", TOO_LONG)) {
            targets.add(path.replaceAll("\\{[^}]*}", value) + queryOf(example));
          }
        }
        default -> {}
      }
    }
    return targets;
  }

  private static String queryOf(String target) {
    int question = target.indexOf('?');
    return question < 0 ? "" : target.substring(question);
  }

  private static String with(String target, String parameter) {
    return target + (target.contains("?") ? "&" : "?") + parameter;
  }

  private static String without(String target, String name) {
    return target.replaceAll("(?<=[?&])" + name + "=[^&]*&?", "").replaceAll("[?&]$", "");
  }

  private List<String> bodies(Operation operation, String example) throws IOException {
    List<String> bodies = new ArrayList<>(BODIES);
    JsonNode schema = operation.node().at("/requestBody/content/application~1json/schema");
    ObjectNode valid = (ObjectNode) mapper.readTree(example.isEmpty() ? "{}" : example);
    ObjectNode extended = valid.deepCopy();
    bodies.add(extended.put("unknown", 1).toString());
    for (Map.Entry<String, JsonNode> field :
        contract.description.resolve(schema).path("properties").properties()) {
      for (String value : FIELDS) {
        ObjectNode invalid = valid.deepCopy();
        invalid.set(field.getKey(), mapper.readTree(value));
        bodies.add(invalid.toString());
      }
    }
    return bodies;
  }
}
