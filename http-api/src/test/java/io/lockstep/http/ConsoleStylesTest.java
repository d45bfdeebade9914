package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Keeps the styles of the console's components apart. A component is a class or an id with one
 * rule, in which all its other rules are nested. A component of {@code css/NAME.css} belongs to
 * {@code NAME.js}, and only those of {@code ui.css} are for all modules.
 */
class ConsoleStylesTest {
  private static final Path DIRECTORY = Path.of("src/main/resources/io/lockstep/http/docs/console");
  private static final String OF_ELEMENTS = "css/base.css";
  private static final String SHARED = "css/ui.css";

  private static final Pattern COMPONENT = Pattern.compile("[.#][a-z][a-z-]*");
  private static final Pattern CLASS_OR_ID = Pattern.compile("[.#][a-zA-Z]");
  private static final Pattern BESIDE_THE_COMPONENT =
      Pattern.compile("(^|,|&[^\\s,]*)\\s*[+~]|:(not|has)\\([^)]*&");
  private static final Pattern CLASS_ATTRIBUTE =
      Pattern.compile("\\bclass=(\"(\\$\\{[^}]*}|[^\"])*\"|\\$\\{[^}]*})");

  @Test
  void eachComponentHasAScopeOfItsOwn() throws IOException {
    Map<String, String> files = new TreeMap<>();
    for (String name : ConsoleFiles.NAMES) {
      if (!name.startsWith("lib/")) {
        files.put(name, Files.readString(DIRECTORY.resolve(name)));
      }
    }
    assertEquals(List.of(), violations(files));
  }

  @Test
  void pageLoadsEachStyleSheet() throws IOException {
    String page = Files.readString(DIRECTORY.resolve("index.html"));
    for (String name : ConsoleFiles.NAMES) {
      assertTrue(!name.endsWith(".css") || page.contains("docs/console/" + name), name);
    }
  }

  @Test
  void checkFindsEachWayInWhichStylesLeak() {
    Map<String, String> files = new TreeMap<>();
    files.put(OF_ELEMENTS, "p { margin: 0.5em; } @media (width < 9.5em) { p.wide { margin: 0; } }");
    files.put(SHARED, ".list { li + li { margin: 0; } h1 + & { margin: 0; } & + p { top: 0; } }");
    files.put("css/chart.css", "/* a { */ .list { top: 0; } .axis { top: 0; } .axis i { top: 0; }");
    files.put("chart.js", "<p class=\"axis\" />");
    files.put("table.js", "<p class=\"row ${wide ? \"axis\" : \"\"}\" /><p class=\"axis-end\" />");

    assertEquals(
        List.of(
            "css/base.css: 'p.wide' belongs into the rule of a component",
            "css/chart.css: table.js also uses .axis: rename it, or move it to css/ui.css",
            "css/chart.css: '.axis i' belongs into the rule of a component",
            "css/ui.css: .list has a rule already: rename one, or join them",
            "css/ui.css: '& + p' styles an element outside its component"),
        violations(files));
  }

  private static List<String> violations(Map<String, String> files) {
    List<String> found = new ArrayList<>();
    Set<String> components = new HashSet<>();
    for (String sheet : files.keySet().stream().filter(name -> name.endsWith(".css")).toList()) {
      for (Rule rule : rulesOf(files.getOrDefault(sheet, ""))) {
        String selector = rule.selector();
        String misplaced = sheet + ": '" + selector + "' belongs into the rule of a component";
        if (sheet.equals(OF_ELEMENTS)) {
          if (CLASS_OR_ID.matcher(selector).find()) {
            found.add(misplaced);
          }
        } else if (rule.isNested()) {
          if (BESIDE_THE_COMPONENT.matcher(selector).find()) {
            found.add(sheet + ": '" + selector + "' styles an element outside its component");
          }
        } else if (!COMPONENT.matcher(selector).matches()) {
          found.add(misplaced);
        } else if (!components.add(selector)) {
          found.add(sheet + ": " + selector + " has a rule already: rename one, or join them");
        } else if (!sheet.equals(SHARED)) {
          found.addAll(foreignUses(sheet, selector, files));
        }
      }
    }
    return found;
  }

  private static List<String> foreignUses(
      String sheet, String component, Map<String, String> files) {
    String owner = sheet.replaceAll("css/(.*)\\.css", "$1.js");
    Pattern word = Pattern.compile("[\" ]" + component.substring(1) + "[\" $]");
    return files.entrySet().stream()
        .filter(file -> file.getKey().endsWith(".js") && !file.getKey().equals(owner))
        .filter(file ->
            CLASS_ATTRIBUTE
                .matcher(file.getValue())
                .results()
                .map(MatchResult::group)
                .anyMatch(word.asPredicate()))
        .map(file ->
            "%s: %s also uses %s: rename it, or move it to %s"
                .formatted(sheet, file.getKey(), component, SHARED))
        .toList();
  }

  private record Rule(String selector, boolean isNested) {}

  private static List<Rule> rulesOf(String sheet) {
    String text = sheet.replaceAll("(?s)/\\*.*?\\*/", "");
    List<Rule> rules = new ArrayList<>();
    int depth = 0;
    for (MatchResult part : Pattern.compile("([^{};]*)([{};])").matcher(text).results().toList()) {
      if (part.group(2).equals("{")) {
        rules.add(new Rule(part.group(1).strip(), depth++ > 0));
      } else if (part.group(2).equals("}")) {
        depth--;
      }
    }
    return rules;
  }
}
