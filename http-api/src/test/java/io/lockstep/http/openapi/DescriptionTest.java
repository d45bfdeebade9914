package io.lockstep.http.openapi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.ApiDescription;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.openapi.Description.Operation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that the OpenAPI document is valid and complete, and that the service serves its
 * operations.
 */
class DescriptionTest {

  private static final Description DESCRIPTION = new Description();
  private static HttpTestNode node;
  private static RawHttpClient http;

  @BeforeAll
  static void start() {
    node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));
    http = node.client();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  static List<ObjectNode> documents() {
    return List.of(DESCRIPTION.document, ApiDescription.published());
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("documents")
  void documentIsValidOpenApi(ObjectNode document) throws Exception {
    Schema openApiSchema;
    try (var in = DescriptionTest.class.getResourceAsStream("/openapi-3.1-schema.json")) {
      openApiSchema = Description.SCHEMAS.getSchema(in, InputFormat.JSON);
    }
    assertEquals(List.of(), Description.messages(openApiSchema, document));
    JsonNode broken = document.deepCopy();
    ((ObjectNode) broken.at("/paths/~1v1~1txn/post")).put("sumary", "misspelt");
    assertFalse(
        Description.messages(openApiSchema, broken).isEmpty(),
        "the schema detects a misspelt field");
    var metaSchema =
        Description.SCHEMAS.getSchema(
            SchemaLocation.of("https://json-schema.org/draft/2020-12/schema"));
    for (JsonNode schema : document.at("/components/schemas")) {
      assertEquals(List.of(), Description.messages(metaSchema, schema), schema.toString());
    }
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("documents")
  void eachReferenceHasATargetAndEachComponentIsReferenced(ObjectNode document) {
    Set<String> referenced = new TreeSet<>();
    document.findValuesAsText("$ref").forEach(referenced::add);
    for (JsonNode requirement : document.path("security")) {
      requirement
          .fieldNames()
          .forEachRemaining(name -> referenced.add("#/components/securitySchemes/" + name));
    }
    Set<String> components = new TreeSet<>();
    for (Map.Entry<String, JsonNode> kind : document.path("components").properties()) {
      for (Map.Entry<String, JsonNode> component : kind.getValue().properties()) {
        components.add("#/components/" + kind.getKey() + "/" + component.getKey());
      }
    }
    Set<String> unused = new TreeSet<>(components);
    unused.removeAll(referenced);
    referenced.removeAll(components);
    assertEquals(Set.of(), unused, "components without a reference");
    assertEquals(Set.of(), referenced, "references without a target");
  }

  @Test
  void eachOperationIsServedAndItsExampleMatchesItsSchema() throws Exception {
    Set<String> ids = new TreeSet<>();
    for (Operation operation : DESCRIPTION.operations()) {
      assertTrue(ids.add(operation.id()), operation + " has a unique id");
      String target = DESCRIPTION.example(operation);
      assertFalse(target.contains("{"), operation + " has an example for each part of its path");
      assertEquals(operation, DESCRIPTION.operationFor(operation.method(), target));
      String body = DESCRIPTION.exampleBody(operation);
      JsonNode schema = operation.node().at("/requestBody/content/application~1json/schema");
      if (!schema.isMissingNode()) {
        JsonNode example = new ObjectMapper().readTree(body);
        assertEquals(List.of(), DESCRIPTION.faults(schema, example), operation.toString());
      }
      Response response = request(operation, target, body);
      boolean documented = !DESCRIPTION.response(operation, response.status()).isMissingNode();
      assertTrue(documented, operation + " returned " + response.status() + " " + response.text());
      assertTrue(response.status() != 400 && response.status() < 500, operation + response.text());
    }
  }

  @Test
  void eachDocumentedCodeBelongsToItsStatus() {
    Set<String> documented = new TreeSet<>();
    for (Operation operation : DESCRIPTION.operations()) {
      for (Map.Entry<String, JsonNode> response : operation.node().path("responses").properties()) {
        for (String text : Description.codes(DESCRIPTION.resolve(response.getValue()))) {
          ProblemCode code = ProblemCode.ofText(text);
          assertTrue(code != null, text + " is a code");
          documented.add(text);
          boolean fence = code == ProblemCode.STALE_TOKEN && response.getKey().equals("409");
          assertTrue(
              fence || response.getKey().equals(Integer.toString(code.status())),
              operation + ": " + text + " has status " + code.status());
        }
      }
    }
    // No operation documents these codes: two refuse requests that belong to no operation, and one
    // reports a bug.
    documented.addAll(List.of("method-not-allowed", "unknown-verb", "internal"));
    // No operation is refused for its level in a cluster at the newest one, and only a stored
    // answer of old data can have too-many-groups.
    documented.addAll(List.of("level-too-low", "too-many-groups"));
    List<String> undocumented = new ArrayList<>();
    for (ProblemCode code : ProblemCode.values()) {
      if (!documented.contains(code.text())) {
        undocumented.add(code.text());
      }
    }
    assertEquals(List.of(), undocumented, "codes that no operation documents");
  }

  @Test
  void documentIsServed() throws Exception {
    Response response = http.get("/openapi.json");
    assertEquals(200, response.status());
    assertEquals("application/json", response.header("Content-Type"));
    assertEquals(ApiDescription.published(), response.json());
    assertEquals(response.text(), http.get("/openapi.json").text(), "the text does not change");
    assertEquals(405, http.post("/openapi.json", "{}").status());
    assertEquals(400, http.get("/openapi.json?pretty").status());
  }

  @Test
  void documentationPageLoadsOnlyFilesOfThisNode() throws Exception {
    Response page = http.get("/docs");
    assertEquals(200, page.status());
    assertEquals(page.text(), http.get("/docs/").text());
    List<String> loaded =
        Pattern.compile("(?:src|href|url)[=:] ?\"([^\"]*)\"")
            .matcher(page.text() + http.get("/docs/start.js").text())
            .results()
            .map(match -> match.group(1))
            .toList();
    assertEquals(5, loaded.size(), "files that the page loads: " + loaded);
    for (String file : loaded) {
      assertTrue(
          file.startsWith("../"), "a proxy may add a path, so this must be relative: " + file);
      Response part = http.get(file.substring("..".length()));
      assertEquals(200, part.status(), file);
      assertTrue(part.body().length > 100, file);
    }
    for (String file : List.of("/docs", "/docs/start.js", "/docs/swagger-ui-bundle.js")) {
      String policy = http.get(file).header("Content-Security-Policy");
      assertTrue(policy != null && policy.startsWith("default-src 'none'; script-src 'self';"));
      assertEquals("nosniff", http.get(file).header("X-Content-Type-Options"));
    }
    assertEquals(404, http.get("/docs/../pom.xml").status());
    assertEquals(404, http.get("/docs/swagger-ui-bundle.js.map").status());
  }

  private static Response request(Operation operation, String target, String body)
      throws IOException {
    if (operation.id().startsWith("watch")) {
      try (RawHttpClient.Connection connection = http.connect()) {
        connection.send(operation.method(), target, body.getBytes(StandardCharsets.UTF_8));
        return connection.head();
      }
    }
    return http.call(operation.method(), target, body);
  }
}
