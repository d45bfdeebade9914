package io.lockstep.http.openapi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.http.ApiDescription;
import io.lockstep.http.openapi.Description.Operation;
import java.io.IOException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the rules that generators need in each schema. GeneratedClientsIT runs the generators. */
class PublishedDescriptionTest {
  private final Description published = new Description(ApiDescription.published());
  private final JsonNode document = published.document;
  private final JsonNode schemas = document.at("/components/schemas");

  /** Each node below {@code node}, also through references. */
  private Set<JsonNode> reachable(JsonNode node) {
    Set<JsonNode> found = Collections.newSetFromMap(new IdentityHashMap<>());
    add(node, found);
    return found;
  }

  private void add(JsonNode node, Set<JsonNode> found) {
    if (node.isContainerNode() && found.add(node)) {
      add(published.resolve(node), found);
      node.forEach(child -> add(child, found));
    }
  }

  private void assertNone(JsonNode below, Predicate<JsonNode> fault) {
    assertEquals(List.of(), reachable(below).stream().filter(fault).toList());
  }

  @Test
  void eachIntegerHas64Bits() {
    assertEquals("integer", schemas.at("/Token/type").asText());
    assertNone(
        document,
        node ->
            node.path("type").asText().equals("integer")
                && !node.path("format").asText().equals("int64"));
  }

  @Test
  void noSchemaHasAlternativesOrFieldsBesideAReference() {
    assertNone(document, node -> node.has("anyOf") || node.has("oneOf") || node.has("allOf"));
    assertNone(document, node -> node.has("$ref") && node.has("properties"));
    assertNone(
        document,
        node -> node.path("type").isArray() && !node.at("/type/1").asText().equals("null"));
  }

  @Test
  void noReferenceLeadsToAnother() {
    assertNone(document, node -> published.resolve(node).has("$ref"));
  }

  @Test
  void eachObjectHasANameThatIsNoConstructorInGo() {
    List<JsonNode> named = schemas.valueStream().toList();
    assertNone(document, node -> !node.path("properties").isEmpty() && !named.contains(node));
    for (Map.Entry<String, JsonNode> schema : schemas.properties()) {
      assertFalse(schemas.has("New" + schema.getKey()), schema.getKey());
    }
  }

  @Test
  void responsesMayGainFieldsAndValues() {
    for (Operation operation : published.operations()) {
      JsonNode responses = operation.node().get("responses");
      assertNone(responses, node -> node.has("enum") || node.has("const"));
      assertNone(
          responses,
          node -> node.has("properties") && !node.path("additionalProperties").asBoolean());
    }
  }

  @Test
  void eachErrorListsItsCodesAndHasTheTypeProblem() {
    Description exact = new Description();
    for (Operation operation : exact.operations()) {
      for (Map.Entry<String, JsonNode> status : operation.node().get("responses").properties()) {
        List<String> codes = Description.codes(exact.resolve(status.getValue()));
        JsonNode response =
            published.response(
                published.operation(operation.id()), Integer.parseInt(status.getKey()));
        assertEquals(codes, Description.codes(response), operation.toString());
        if (!codes.isEmpty()) {
          JsonNode schema = response.at("/content/application~1problem+json/schema");
          assertEquals(schemas.get("Problem"), published.resolve(schema), operation.toString());
        }
      }
    }
  }

  @Test
  void testsCloseThePublishedSchemas() throws IOException {
    assertEquals(List.of(), faultsOfGrant("{'revision':1,'state':'held'}"));
    assertEquals(1, faultsOfGrant("{'revision':1,'state':'later'}").size());
    assertEquals(1, faultsOfGrant("{'revision':1,'later':1}").size());
  }

  private List<String> faultsOfGrant(String json) throws IOException {
    return published.faults(
        schemas.get("Grant"), new ObjectMapper().readTree(json.replace('\'', '"')));
  }

  @Test
  void allSuccessesOfAnOperationHaveOneType() {
    for (Operation operation : published.operations()) {
      List<JsonNode> types =
          Stream.of(200, 201, 202)
              .map(status -> published.response(operation, status))
              .map(response -> response.at("/content/application~1json/schema"))
              .filter(JsonNode::isObject)
              .distinct()
              .toList();
      assertTrue(types.size() <= 1, operation + " " + types);
    }
  }
}
