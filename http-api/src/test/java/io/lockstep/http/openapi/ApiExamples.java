package io.lockstep.http.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** The example request of each operation in the OpenAPI document, for tests in other packages. */
public final class ApiExamples {
  /** An example, with the names of all that a request of its operation can contain. */
  public record Example(
      String method, String target, String body, List<String> parameters, List<String> fields) {}

  private ApiExamples() {}

  public static List<Example> all() {
    Description description = new Description();
    return description.operations().stream().map(each -> of(description, each)).toList();
  }

  private static Example of(Description description, Description.Operation operation) {
    JsonNode body = operation.node().path("requestBody");
    return new Example(
        operation.method(),
        description.example(operation),
        description.exampleBody(operation),
        description.parameters(operation).stream()
            .filter(parameter -> parameter.path("in").asText().equals("query"))
            .map(parameter -> parameter.path("name").asText())
            .toList(),
        List.copyOf(ReferencePageTest.fieldNames(description, body)));
  }
}
