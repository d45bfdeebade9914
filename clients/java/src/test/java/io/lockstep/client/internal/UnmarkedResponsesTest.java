package io.lockstep.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.ApiRequest.Retry;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.client.internal.ScriptedNode.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Calls each route of the OpenAPI files, and responds without the headers {@code Lockstep-*}. */
@Timeout(300)
class UnmarkedResponsesTest {
  private static final Path DESCRIPTION =
      Path.of("../../http-api/src/main/resources/io/lockstep/http/openapi");
  private static final String JSON = "application/json";

  /** All other responses in JSON must show the node by their body alone. */
  private static final Set<String> NEED_REQUEST_ID = Set.of("/livez", "/readyz", "/openapi.json");

  private static final List<String> BODIES_OF_PROXIES =
      List.of(
          "",
          "<html>Lockstep is down</html>",
          "{'status':'ok','code':200,'message':'OK','id':'1','revision':'7'}",
          "{'mode':'maintenance','level':'error','state':'down','token':'','count':null}");

  private record Operation(String method, String path, Json responses) {
    Request request(String query) {
      String target = path.replaceAll("\\{[^}]*}", "a/b") + query;
      return switch (method) {
        case "get" -> Request.get(target).retry(Retry.NEVER);
        case "put" -> Request.put(target).retry(Retry.NEVER);
        case "post" -> Request.post(target).retry(Retry.NEVER);
        case "delete" -> Request.delete(target).retry(Retry.NEVER);
        default -> throw new AssertionError("the client has no method " + method);
      };
    }
  }

  private final ScriptedNode node = new ScriptedNode();
  private final Api api = new Api(node.settings().logging(new RecordingLogger()).build(Map.of()));
  private final List<Operation> operations = new ArrayList<>();
  private final Map<String, Json> components = new HashMap<>();
  private final List<String> faults = new ArrayList<>();

  @BeforeEach
  void readDescription() throws IOException {
    try (Stream<Path> files = Files.list(DESCRIPTION)) {
      for (Path file : files.sorted().toList()) {
        Json part = Json.parse(Files.readAllBytes(file));
        for (var path : fields(part.get("paths")).entrySet()) {
          for (var method : path.getValue().fields().entrySet()) {
            Json responses = method.getValue().get("responses");
            operations.add(new Operation(method.getKey(), path.getKey(), responses));
          }
        }
        for (var kind : fields(part.get("components")).entrySet()) {
          String prefix = "#/components/" + kind.getKey() + "/";
          kind.getValue().fields().forEach((name, value) -> components.put(prefix + name, value));
        }
      }
    }
    assertTrue(operations.size() > 100, "operations: " + operations.size());
  }

  @AfterEach
  void stop() {
    api.close();
    node.close();
  }

  @Test
  void eachDocumentedSuccessCounts() throws InterruptedException {
    for (Operation operation : operations) {
      for (var response : operation.responses().fields().entrySet()) {
        int status = Integer.parseInt(response.getKey());
        if (status < 300) {
          checkSuccess(operation, status, resolve(response.getValue()).get("content"));
        }
      }
    }
    assertEquals("", String.join("\n", faults), "add these responses to UnmarkedResponses");
  }

  @Test
  void ownResponseOfAProxyCountsForNoRoute() throws InterruptedException {
    for (Operation operation : operations) {
      for (String body : BODIES_OF_PROXIES) {
        String type = body.startsWith("{") ? JSON : "text/html";
        respond(body.isEmpty() ? 204 : 200, body, Map.of("Content-Type", type, "ETag", "\"6f-2\""));
        if (counts(operation.request("?raw&since=1"), false)
            || counts(operation.request(""), true)) {
          faults.add(operation.method() + " " + operation.path() + " " + body);
        }
      }
    }
    assertEquals("", String.join("\n", faults));
  }

  @Test
  void requestIdOfAProxyMakesNoWriteSucceed() throws InterruptedException {
    respond(200, "{'status':'ok'}", Map.of("Request-Id", "1", "ETag", "\"7\""));
    for (Operation operation : operations) {
      if (!operation.method().equals("get") && counts(operation.request("?raw"), false)) {
        faults.add(operation.method() + " " + operation.path());
      }
    }
    assertEquals("", String.join("\n", faults));
  }

  @ParameterizedTest
  @CsvSource({
    "304, '', ETag, '\"7\"', NOT_APPLIED",
    "304, '', Lockstep-Node, n1, NOT_APPLIED",
    "304, '', ETag, '\"6f-2\"', UNKNOWN",
    "307, ?redirect=1, Request-Id, 1, NOT_APPLIED",
    "307, ?redirect=1, Lockstep-Node, n1, NOT_APPLIED",
    "307, ?redirect=1, Server, proxy, UNKNOWN",
    "307, '', Request-Id, 1, UNKNOWN"
  })
  void onlyTheRedirectionOfANodeEndsTheCall(
      int status, String query, String header, String value, Outcome outcome) {
    respond(status, "", Map.of(header, value));
    Retry retry = outcome == Outcome.UNKNOWN ? Retry.NEVER : Retry.REPEATABLE;

    LockstepException failure =
        assertThrows(
            LockstepException.class, () -> api.call(Request.get("/v1/kv/a" + query).retry(retry)));

    assertEquals(outcome, failure.outcome());
    assertEquals(status, failure.response().orElseThrow().status());
    assertEquals(1, node.seen.size());
  }

  private void checkSuccess(Operation operation, int status, Json content)
      throws InterruptedException {
    if (content.isNull()) {
      respond(status, "", Map.of("Request-Id", "1"));
      require(operation.request("?since=1"), false, "without a body");
    }
    for (var media : fields(content).entrySet()) {
      String type = media.getKey();
      if (type.equals(JSON) && !NEED_REQUEST_ID.contains(operation.path())) {
        for (String body : smallestBodies(media.getValue().get("schema"))) {
          respond(status, body, Map.of("Content-Type", type));
          require(operation.request(""), false, body);
        }
      } else {
        respond(status, "# TYPE lockstep_keys gauge", headersOfNode(type));
        require(operation.request(type.equals("*/*") ? "?raw" : ""), false, type);
      }
      respond(status, "", headersOfNode(type));
      require(operation.request(type.equals("*/*") ? "?raw" : ""), true, "stream of " + type);
    }
  }

  private static Map<String, String> headersOfNode(String type) {
    Map<String, String> headers = new HashMap<>(Map.of("Content-Type", type, "Request-Id", "1"));
    if (type.equals("*/*")) {
      headers.putAll(Map.of("Content-Type", "text/html", "ETag", "\"7\""));
    } else if (type.equals("application/octet-stream")) {
      headers.put("Content-Disposition", "attachment; filename=\"lockstep-c-7.backup\"");
    }
    return headers;
  }

  /** Returns bodies with only the required fields: for each alternative, and each listed value. */
  private Set<String> smallestBodies(Json reference) {
    Json schema = resolve(reference);
    Set<String> bodies = new LinkedHashSet<>();
    schema.list("anyOf").forEach(each -> bodies.addAll(smallestBodies(each)));
    if (bodies.isEmpty()) {
      Json body = Json.object();
      List<String> required = schema.list("required").stream().map(Json::asText).toList();
      required.forEach(name -> body.put(name, values(schema, name).get(0)));
      bodies.add(body.toString());
      for (String name : required) {
        values(schema, name).forEach(value -> bodies.add(body.put(name, value).toString()));
      }
    }
    return bodies;
  }

  private List<Json> values(Json schema, String field) {
    Json property = resolve(schema.get("properties").get(field));
    if (property.has("const") || property.has("enum")) {
      return property.has("const") ? List.of(property.get("const")) : property.list("enum");
    }
    Json type = property.get("type");
    return (type.isArray() ? type.elements() : List.of(type))
        .stream().map(each -> valueOfType(each.asText())).toList();
  }

  private static Json valueOfType(String type) {
    return switch (type) {
      case "integer" -> Json.of(0);
      case "string" -> Json.of("1");
      case "boolean" -> Json.of(false);
      case "array" -> Json.array();
      case "object" -> Json.object();
      default -> Json.NULL;
    };
  }

  private Json resolve(Json value) {
    return value.has("$ref") ? resolve(components.get(value.text("$ref"))) : value;
  }

  private static Map<String, Json> fields(Json object) {
    return object.isNull() ? Map.of() : object.fields();
  }

  /** On a reused connection, the JDK's server would delay each body by 40 ms. */
  private void respond(int status, String body, Map<String, String> headers) {
    Map<String, String> all = new HashMap<>(headers);
    all.put("Connection", "close");
    node.headers = all;
    node.script = _ -> Reply.foreign(status, body);
  }

  private void require(Request request, boolean asStream, String response)
      throws InterruptedException {
    if (!counts(request, asStream)) {
      faults.add(request.route() + " " + response);
    }
  }

  private boolean counts(Request request, boolean asStream) throws InterruptedException {
    try {
      if (asStream) {
        api.open(request).close();
      } else {
        api.call(request);
      }
      return true;
    } catch (LockstepException e) {
      assertEquals("bad-response", e.code(), e::toString);
      assertEquals(Outcome.UNKNOWN, e.outcome());
      return false;
    }
  }
}
