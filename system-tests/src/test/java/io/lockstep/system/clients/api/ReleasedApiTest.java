package io.lockstep.system.clients.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.spring.boot.LockstepProperties;
import io.lockstep.system.clients.python.Python;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The clients keep every line of the lists in {@code clients/api}, which describe the last release.
 * The test is in this module because only this one has all artifacts on its class path.
 */
class ReleasedApiTest {
  private static final Path RELEASED = Path.of("..", "clients", "api");
  private static final Path CURRENT = Path.of("target", "api");

  @ParameterizedTest
  @CsvSource({
    "java-client, io.lockstep.client.Lockstep",
    "junit, io.lockstep.junit.LockstepExtension",
    "shedlock, io.lockstep.shedlock.LockstepLockProvider",
    "spring-integration, io.lockstep.spring.integration.LockstepLockRegistry",
    "spring-boot, io.lockstep.spring.boot.LockstepProperties"
  })
  void artifactKeepsItsReleasedSignatures(String list, Class<?> member) throws Exception {
    SortedSet<String> current = JavaApi.ofArtifactWith(member);
    assertKeepsReleasedLines(list, current);
    assertEquals(
        List.of(),
        breakingAdditions(
            Files.readAllLines(RELEASED.resolve(list + ".txt")),
            current,
            Files.readString(Path.of("..", "CHANGELOG.md")).split("\n## ", -1)[1]),
        "Give each new method a default, and list each new constant as `Type.CONSTANT` in the"
            + " newest section of the changelog");
  }

  /** The new abstract methods of released types, and their new constants that are not announced. */
  private static List<String> breakingAdditions(
      List<String> released, Collection<String> current, String changelog) {
    Set<String> lines = Set.copyOf(released);
    Set<String> types = released.stream().map(ReleasedApiTest::typeOf).collect(Collectors.toSet());
    return current.stream()
        .filter(line -> types.contains(typeOf(line)) && !lines.contains(line))
        .filter(
            line ->
                line.contains(JavaApi.ABSTRACT)
                    || line.contains(JavaApi.CONSTANT) && !changelog.contains(constantOf(line)))
        .toList();
  }

  private static String typeOf(String line) {
    return line.substring(0, line.indexOf(": "));
  }

  private static String constantOf(String line) {
    String type = typeOf(line).replaceFirst(".*\\.", "").replace('$', '.');
    return "`" + type + "." + line.substring(line.lastIndexOf(' ') + 1) + "`";
  }

  @Test
  void newAbstractMethodAndUnlistedConstantOfAReleasedTypeAreBreaks() {
    String method = "a.Lock: " + JavaApi.ABSTRACT + "status()";
    String constant = "a.Lock$Kind: " + JavaApi.CONSTANT + "FAIR";
    List<String> current =
        List.of(
            method,
            constant,
            "a.Lock$Kind: " + JavaApi.CONSTANT + "SHARED",
            "a.Tree: " + JavaApi.ABSTRACT + "root()");

    assertEquals(
        List.of(method, constant),
        breakingAdditions(
            List.of("a.Lock: public", "a.Lock$Kind: public"), current, "`Lock.Kind.SHARED`"));
  }

  @Test
  void starterKeepsItsReleasedProperties() throws IOException {
    URL[] starter = {LockstepProperties.class.getProtectionDomain().getCodeSource().getLocation()};
    SortedSet<String> lines = new TreeSet<>();
    // Spring's own jars have a file of the same name.
    try (URLClassLoader onlyStarter = new URLClassLoader(starter, null)) {
      JsonNode metadata =
          new ObjectMapper()
              .readTree(
                  onlyStarter.getResourceAsStream("META-INF/spring-configuration-metadata.json"));
      metadata.get("properties").forEach(property -> lines.add(describe(property)));
    }
    assertKeepsReleasedLines("spring-properties", lines);
  }

  private static String describe(JsonNode property) {
    String line = property.get("name").asText() + ": " + property.get("type").asText();
    return property.has("defaultValue") ? line + " = " + property.get("defaultValue") : line;
  }

  /** Reads the source, because only a context with a running node has these properties. */
  @Test
  void springTestSupportKeepsItsReleasedProperties() throws IOException {
    Path source = Path.of("../clients/junit/src/main/java/io/lockstep/junit/SpringNode.java");
    assertKeepsReleasedLines(
        "spring-test-properties",
        Pattern.compile("\"(lockstep[.-][a-z.-]+)\"")
            .matcher(Files.readString(source))
            .results()
            .map(literal -> literal.group(1))
            .collect(Collectors.toCollection(TreeSet::new)));
  }

  @Test
  void pythonClientKeepsItsReleasedNames() throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder(Python.command(List.of(), Python.CLIENT + "/tests/list_api.py"));
    Process process = builder.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), output);
    assertKeepsReleasedLines("python-client", new TreeSet<>(output.lines().toList()));
  }

  /** Also writes the current list, which the next release copies. */
  static void assertKeepsReleasedLines(String list, SortedSet<String> current) throws IOException {
    Path written = Files.write(Files.createDirectories(CURRENT).resolve(list + ".txt"), current);
    List<String> missing = new ArrayList<>(Files.readAllLines(RELEASED.resolve(list + ".txt")));
    assertFalse(missing.isEmpty(), "the released list is empty");
    missing.removeAll(current);
    missing.removeIf(line -> line.contains(JavaApi.ABSTRACT)); // A method may gain a default.
    assertTrue(
        missing.isEmpty(),
        "These released parts of the API were removed or changed. Restore them, and add new forms"
            + " beside them. The current API is in %s.\n%s\n"
                .formatted(written.toAbsolutePath(), String.join("\n", missing)));
  }
}
