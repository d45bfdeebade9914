package io.lockstep.http.openapi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.http.openapi.Description.Operation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests that the page of operations matches the OpenAPI document. {@code -Ddocs.write=true} updates
 * the page.
 */
class ReferencePageTest {
  private static final Path PAGE = Path.of("../docs/reference/http-operations.md");
  private static final Path ERRORS = Path.of("../docs/reference/errors.md");
  private static final Pattern NAME = Pattern.compile("`(?:[\\w.]+\\.)?([^`]+)`");
  private static final Pattern STATUS_WITH_CODES = Pattern.compile("(\\d{3}(,? `[^`]+`)*)");

  private final Description description = new Description();
  private final String page = new ReferencePage(description).text();

  @Test
  void pageMatchesTheOpenApiDocument() throws Exception {
    if (Boolean.getBoolean("docs.write")) {
      Files.writeString(PAGE, page);
    }
    assertEquals(page, Files.readString(PAGE), "update the page with -Ddocs.write=true");
  }

  @Test
  void eachSectionNamesExactlyTheParametersOfItsOperationAndLeadsToTheirMeanings() {
    for (Operation operation : operations()) {
      Map<String, String> expected = new TreeMap<>();
      for (JsonNode parameter : description.parameters(operation)) {
        if (!parameter.path("in").asText().equals("path")) {
          expected.put(parameter.path("name").asText(), parameter.path("description").asText());
        }
      }
      assertEquals(expected, listedParameters(operation), operation.toString());
    }
  }

  @Test
  void eachSectionExplainsExactlyTheBodyFieldsOfItsOperation() {
    Set<String> checked = new TreeSet<>();
    for (Operation operation : operations()) {
      Map<String, String> listed = meanings(operation.toString(), "Body");
      Set<String> expected = fieldNames(description, operation.node().path("requestBody"));
      assertEquals(expected, listed.keySet(), operation.toString());
      assertFalse(listed.containsValue(""), operation + " " + listed);
      checked.addAll(expected);
    }
    assertTrue(checked.containsAll(List.of("ttl", "may", "keep_lease")), checked.toString());
  }

  @Test
  void sectionAndCommonResponsesGiveExactlyTheStatusesOfEachOperation() {
    for (Operation operation : operations()) {
      Set<String> expected = new TreeSet<>();
      for (Map.Entry<String, JsonNode> entry : operation.node().path("responses").properties()) {
        expected.add(entry.getKey());
        Description.codes(description.resolve(entry.getValue()))
            .forEach(code -> expected.add(entry.getKey() + " " + code));
      }
      assertEquals(expected, listedStatuses(operation), operation.toString());
    }
  }

  private List<Operation> operations() {
    return description.operations().stream().filter(ReferencePage::hasSection).toList();
  }

  private Map<String, String> listedParameters(Operation operation) {
    Map<String, String> meanings = meanings(operation.toString(), "Parameters");
    String common =
        section(operation.toString())
            .filter(line -> line.startsWith("[Common parameters]"))
            .findFirst()
            .orElseGet(() -> commonRow(operation.method().equals("GET") ? "`GET`" : "any other"));
    matches(NAME, common).forEach(name -> meanings.put(name, commonRow("`" + name + "`")));
    return meanings;
  }

  /** Reads the statuses of an operation from the page, each alone and with each of its codes. */
  private Set<String> listedStatuses(Operation operation) {
    Set<String> parameters = listedParameters(operation).keySet();
    List<String> texts = new ArrayList<>(items(operation.toString(), "Statuses"));
    List<String> never =
        texts.getLast().startsWith("Never ") ? matches(NAME, texts.removeLast()) : List.of();
    if (parameters.contains("redirect")) {
      texts.add(commonRow("with `redirect`"));
    }
    CommonError.ALL.stream()
        .filter(error -> error.covers().test(operation, List.copyOf(parameters)))
        .forEach(error -> texts.add(commonRow(error.scope())));
    Set<String> statuses = new TreeSet<>();
    for (String text : texts) {
      for (String group : matches(STATUS_WITH_CODES, text.split(": ", 2)[0])) {
        String status = group.substring(0, 3);
        List<String> codes = matches(NAME, group);
        List<String> kept = codes.stream().filter(code -> !never.contains(code)).toList();
        kept.forEach(code -> statuses.add(status + " " + code));
        if (codes.isEmpty() || !kept.isEmpty()) {
          statuses.add(status);
        }
      }
    }
    return statuses;
  }

  /** Reads a list of a section, and follows its links. A nested field counts by its last name. */
  private Map<String, String> meanings(String operation, String title) {
    Map<String, String> meanings = new TreeMap<>();
    for (String item : items(operation, title)) {
      String[] parts = item.split(": ", 2);
      for (String name : matches(NAME, parts[0])) {
        String meaning =
            parts[1].startsWith("As in [")
                ? meanings(matches(NAME, parts[1]).getFirst(), title).getOrDefault(name, "")
                : parts[1];
        meanings.put(name, meaning);
      }
    }
    return meanings;
  }

  /** The items of a list in the section of an operation, without their dashes. */
  private List<String> items(String operation, String title) {
    return section(operation)
        .dropWhile(line -> !line.equals(title + ":"))
        .skip(2)
        .takeWhile(line -> !line.isEmpty())
        .map(line -> line.substring("- ".length()))
        .toList();
  }

  private Stream<String> section(String operation) {
    return page.lines()
        .dropWhile(line -> !line.equals("### `" + operation + "`"))
        .skip(1)
        .takeWhile(line -> !line.startsWith("#"));
  }

  /** The second cell of a row in the tables at the top of the page. */
  private String commonRow(String first) {
    Pattern row = Pattern.compile("(?m)^\\| " + Pattern.quote(first) + " \\| (.*) \\|$");
    return matches(row, page.substring(0, page.indexOf("\n### "))).getFirst();
  }

  private static List<String> matches(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1)).toList();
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
