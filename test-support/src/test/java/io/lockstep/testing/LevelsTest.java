package io.lockstep.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.testing.Group.Level;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that some level runs each test, and that scripts, workflows and docs know each group. It
 * reads the sources, so it also covers the modules that this run does not build.
 */
class LevelsTest {
  private static final Path TOP = Path.of("..").toAbsolutePath().normalize();
  private static final String SOURCES = "/src/test/java/";
  private static final Pattern TEST =
      Pattern.compile(
          "(?m)^\\s*@(Test|ParameterizedTest|RepeatedTest|TestFactory|TestTemplate|ArchTest)\\b");
  private static final Pattern INHERITED_TESTS =
      Pattern.compile("class \\w+\\s+(extends|implements)\\s+\\w+(Contract|TestBase)\\b");
  private static final Pattern OTHER_SWITCH = Pattern.compile("(?m)^\\s*@(Tag|EnabledIf\\w*)\\(");
  private static final Pattern MARKER = Pattern.compile("@InGroup\\((?:Group\\.)?(\\w+)\\)");

  /** Only the groups ha and packaging build these modules. */
  private static final Pattern RELEASE_MODULE = Pattern.compile("clients/(ha|flink|spark)/.*");

  @Test
  void eachTestIsInALevel() throws IOException {
    List<String> problems = new ArrayList<>();
    List<Path> files = testSources();
    for (Path file : files) {
      String name = TOP.relativize(file).toString();
      String pom = read(name.substring(0, name.indexOf(SOURCES)) + "/pom.xml");
      problem(name, Files.readString(file), pom).ifPresent(p -> problems.add(name + ": " + p));
    }
    assertEquals("", String.join("\n", problems));
    assertTrue(files.size() > 500, "sources are found: " + files.size());
  }

  @ParameterizedTest
  @CsvSource({
    "ops, ops/StartTests, @Test, test-support, end its name",
    "ops, ops/LogTests, class A extends Log" + "Contract, test-support, end its name",
    "ops, ops/StartTest, @Test, '', add test-support",
    "ops, ops/StartTest, @Tag(\"slow\"), test-support, use @InGroup",
    "ops, ops/StartTest, @EnabledIfSystemProperty(x), test-support, use @InGroup",
    "ops, system/server/StartIT, @Test, test-support, add maven-failsafe-plugin",
    "system-tests, system/x/StartIT, @Test, test-support maven-failsafe-plugin, add its package",
    "clients/ha, ha/NameTest, @Test, test-support, put it into the group ha"
  })
  void testInNoLevelIsFound(String module, String type, String source, String pom, String remedy) {
    String file = module + SOURCES + "io/lockstep/" + type + ".java";
    String problem = problem(file, source, pom).orElseThrow();
    assertTrue(problem.contains(remedy), problem);
  }

  @Test
  void scriptRunsEachGroupAtItsLevel() throws IOException {
    assertEquals(names(Level.CI), list(".ci/run", "ci_groups=\\((.*)\\)"));
    assertEquals(names(Level.ALL), list(".ci/run", "other_groups=\\((.*)\\)"));
  }

  @Test
  void workflowHasAJobForEachGroup() throws IOException {
    assertEquals(names(Level.values()), list(".github/workflows/groups.yml", "group: \\[(.*)]"));
  }

  @Test
  void contributingDescribesEachGroup() throws IOException {
    String page = read("CONTRIBUTING.md");
    for (Group group : Group.values()) {
      assertTrue(page.contains("\n| `" + group + "` |"), "no row for " + group);
    }
  }

  private static Optional<String> problem(String file, String source, String pom) {
    if (OTHER_SWITCH.matcher(source).find()) {
      return Optional.of("only its group decides whether a test runs: use @InGroup");
    }
    String type = file.replaceAll(".*" + SOURCES + "|\\.java$", "").replace('/', '.');
    String simpleName = type.substring(type.lastIndexOf('.') + 1);
    if (!(TEST.matcher(source).find() || INHERITED_TESTS.matcher(source).find())
        || Pattern.compile("(abstract class|interface) " + simpleName + "\\b")
            .matcher(source)
            .find()) {
      return Optional.empty();
    }
    if (!type.endsWith("Test") && !type.endsWith("IT")) {
      return Optional.of("Maven does not run this class: end its name with Test or IT");
    }
    Optional<Group> group = Group.ofUnmarked(type);
    if (group.isEmpty()) {
      return Optional.of("the class has no group: add its package to Group");
    }
    if (type.endsWith("IT") && !pom.contains("maven-failsafe-plugin")) {
      return Optional.of("Maven does not run this class: add maven-failsafe-plugin to the POM");
    }
    if (!pom.contains("test-support")) {
      return Optional.of("the class would run in every group: add test-support to the POM");
    }
    if (RELEASE_MODULE.matcher(file).matches() && !isOnlyInHa(source, group.get())) {
      return Optional.of("other groups do not build this module: put it into the group ha");
    }
    return Optional.empty();
  }

  private static boolean isOnlyInHa(String source, Group unmarked) {
    return (unmarked == Group.HA || source.contains("\n@InGroup("))
        && MARKER.matcher(source).results().allMatch(marker -> marker.group(1).equals("HA"));
  }

  /** Searches only the modules, because other modules change their output folders meanwhile. */
  private static List<Path> testSources() throws IOException {
    List<Path> sources = new ArrayList<>();
    for (String parent : List.of("", "clients", "examples")) {
      try (Stream<Path> modules = Files.list(TOP.resolve(parent))) {
        for (Path module : modules.sorted().toList()) {
          Path tests = Path.of(module + SOURCES);
          try (Stream<Path> files = Files.isDirectory(tests) ? Files.walk(tests) : Stream.of()) {
            files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
          }
        }
      }
    }
    return sources;
  }

  private static List<String> names(Level... levels) {
    return Arrays.stream(Group.values())
        .filter(group -> List.of(levels).contains(group.level()))
        .map(Group::toString)
        .toList();
  }

  private static List<String> list(String file, String pattern) throws IOException {
    Matcher line = Pattern.compile(pattern).matcher(read(file));
    assertTrue(line.find(), file + " has no line like " + pattern);
    return List.of(line.group(1).split(",? ", -1));
  }

  private static String read(String file) throws IOException {
    return Files.readString(TOP.resolve(file));
  }
}
