package io.lockstep.http.openapi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.request.ProblemCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Tests that the page of operations matches the OpenAPI document. {@code -Ddocs.write=true} updates
 * the page.
 */
class ReferencePageTest {
  private static final Path PAGE = Path.of("../docs/reference/http-operations.md");
  private static final Path ERRORS = Path.of("../docs/reference/errors.md");

  @Test
  void pageMatchesTheOpenApiDocument() throws Exception {
    String page = new ReferencePage(new Description()).text();
    if (Boolean.getBoolean("docs.write")) {
      Files.writeString(PAGE, page);
    }
    assertEquals(page, Files.readString(PAGE), "update the page with -Ddocs.write=true");
  }

  @Test
  void eachBodyFieldHasARowInTheSectionOfItsOperation() {
    Description description = new Description();
    List<String> sections = List.of(new ReferencePage(description).text().split("\n### "));
    List<String> missing = new ArrayList<>();
    Set<String> checked = new TreeSet<>();
    for (Description.Operation operation : description.operations()) {
      String section =
          sections.stream()
              .filter(text -> text.startsWith("`" + operation + "`"))
              .findFirst()
              .orElse("");
      for (String field : fieldNames(description, operation.node().path("requestBody"))) {
        checked.add(field);
        Pattern row = Pattern.compile("(?m)^\\| `([\\w.]+\\.)?" + field + "` \\| [^ |]");
        if (!row.matcher(section).find()) {
          missing.add(operation + " " + field);
        }
      }
    }
    assertEquals(List.of(), missing);
    assertTrue(checked.containsAll(List.of("ttl", "may", "keep_lease")), checked.toString());
  }

  /** The names of all properties at any depth below {@code node}. */
  static Set<String> fieldNames(Description description, JsonNode node) {
    JsonNode resolved = description.resolve(node);
    Set<String> names = new TreeSet<>();
    resolved.path("properties").fieldNames().forEachRemaining(names::add);
    resolved.forEach(child -> names.addAll(fieldNames(description, child)));
    return names;
  }

  @Test
  void eachErrorCodeHasARow() throws Exception {
    List<String> lines = Files.readAllLines(ERRORS);
    for (ProblemCode code : ProblemCode.values()) {
      String status = "| " + code.status() + " | ";
      String name = "`" + code.text() + "`";
      assertTrue(
          lines.stream().anyMatch(line -> line.startsWith(status) && line.contains(name)), name);
    }
  }
}
