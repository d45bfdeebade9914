package io.lockstep.system.clients.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.client.Candidacy;
import io.lockstep.client.LockBuilder;
import io.lockstep.client.Lockstep;
import io.lockstep.spring.boot.LockstepProperties;
import io.lockstep.system.clients.python.Python;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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
    assertKeepsReleasedLines(list, JavaApi.ofArtifactWith(member));
  }

  @Test
  void onlyTasksAndListenersListTheirAbstractMethods() throws Exception {
    List<String> types =
        JavaApi.ofArtifactWith(Lockstep.class).stream()
            .filter(line -> line.contains(JavaApi.ABSTRACT))
            .map(line -> line.split(": ", 2)[0])
            .toList();

    assertTrue(types.contains(LockBuilder.Task.class.getName()), types::toString);
    assertTrue(types.contains(Candidacy.Listener.class.getName()), types::toString);
    assertFalse(types.contains(LockBuilder.class.getName()), types::toString);
  }

  @Test
  void newAbstractMethodAndUnlistedConstantOfAReleasedTypeAreBreaks() {
    List<String> released = List.of("a.Listener: public", "a.Lock$Kind: public");
    String method = "a.Listener: " + JavaApi.ABSTRACT + "lost()";
    String constant = "a.Lock$Kind: " + JavaApi.CONSTANT + "FAIR";
    List<String> current = new ArrayList<>(released);
    current.add(method);
    current.add(constant);
    current.add("a.Lock$Kind: " + JavaApi.CONSTANT + "SHARED");
    current.add("a.NewListener: " + JavaApi.ABSTRACT + "lost()");

    assertEquals(
        List.of(method, constant),
        new ReleasedList(released, "`Lock.Kind.SHARED`").breaks(current));
  }

  @Test
  void markedBreakPassesOnlyIfTheChangelogNamesIt() {
    String kept = "a.Listener: public";
    String added = "a.Listener: " + JavaApi.ABSTRACT + "lost()";
    String removed = "a.Listener: void gone()";
    List<String> current = List.of(kept, added);
    List<String> marked = List.of(kept, "BREAK `lost` " + added, "BREAK `lost` " + removed);
    String changes = "Implement `lost`.";

    assertEquals(List.of(), new ReleasedList(marked, changes).breaks(current));
    assertTrue(new ReleasedList(marked, "").breaks(current).contains(added));
    assertTrue(new ReleasedList(marked, "").breaks(current).contains(marked.getLast()));
    assertEquals(
        List.of(added, removed), new ReleasedList(List.of(kept, removed), changes).breaks(current));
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
    List<String> breaks = ReleasedList.read(list).breaks(current);
    assertTrue(
        breaks.isEmpty(),
        "These removed or added lines break programs of the last release. Undo the change, or"
            + " announce it as clients/api/README.md describes. The current API is in %s.\n%s\n"
                .formatted(written.toAbsolutePath(), String.join("\n", breaks)));
  }
}
