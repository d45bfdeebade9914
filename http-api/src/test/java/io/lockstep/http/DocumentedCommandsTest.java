package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.Compaction;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the commands in the documentation's {@code sh} blocks as written. Checks that each command
 * prints the text that the documentation shows below it.
 */
class DocumentedCommandsTest {
  private static final Path DOCS = Path.of("../docs");
  private static final String EXPECTED = "#=> ";

  /** Programs that modify the host system. They must not occur in {@code sh} blocks. */
  private static final Pattern CHANGES_A_MACHINE =
      Pattern.compile("\\b(sudo|apt|docker|kubectl|systemctl|scp|ssh|poweroff)\\b");

  @TempDir private static Path data;

  private static HttpTestNode node;

  /**
   * A command line.
   *
   * @param expected fragments that its output must contain
   */
  private record Step(String command, List<String> expected) {}

  @BeforeAll
  static void start() throws IOException {
    node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));
    node.http
        .openAdminSocket(data.resolve("admin.sock"))
        .toCompletionStage()
        .toCompletableFuture()
        .orTimeout(10, TimeUnit.SECONDS)
        .join();
    compactFirstRevisions();
  }

  /** Compacts the first revisions, as on a node that has run for a long time. */
  private static void compactFirstRevisions() throws IOException {
    for (int i = 0; i < 10; i++) {
      node.client().put("/v1/kv/before", "x");
    }
    Compaction.keepRevisions(node, 1);
    Compaction.compactTo(node, node.coordinator.view().revision() - 1);
    Compaction.keepRevisions(node, 10_000);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  static List<Path> pages() throws IOException {
    try (Stream<Path> files = Files.walk(DOCS)) {
      return files
          .filter(file -> file.toString().endsWith(".md") && !steps(file).isEmpty())
          .sorted()
          .toList();
    }
  }

  @Test
  void documentationHasPagesWithCommands() throws Exception {
    assertTrue(pages().size() >= 5, "pages with commands are found: " + pages());
  }

  @ParameterizedTest
  @MethodSource("pages")
  void commandsPrintTheDocumentedOutput(Path page, @TempDir Path directory) throws Exception {
    List<Step> steps = steps(page);
    List<String> forbidden =
        steps.stream()
            .map(Step::command)
            .filter(line -> CHANGES_A_MACHINE.matcher(line).find())
            .toList();
    assertEquals(List.of(), forbidden, "write commands that change a machine in blocks without sh");
    StringBuilder script = new StringBuilder("H=http://127.0.0.1:" + node.port() + "\n");
    script.append("S=").append(data.resolve("admin.sock")).append('\n');
    for (int i = 0; i < steps.size(); i++) {
      script.append("{ ").append(steps.get(i).command()).append("\n} > step-" + i + " 2>&1\n");
    }
    Process shell =
        new ProcessBuilder("bash", "-c", script.toString())
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("output").toFile())
            .start();
    assertTrue(shell.waitFor(60, TimeUnit.SECONDS), "the commands terminate in time");
    List<String> missing = new ArrayList<>();
    for (int i = 0; i < steps.size(); i++) {
      String output = read(directory.resolve("step-" + i));
      for (String expected : steps.get(i).expected()) {
        if (!output.contains(expected)) {
          missing.add(steps.get(i).command() + "\n  should print " + expected + ": " + output);
        }
      }
    }
    assertEquals(List.of(), missing, () -> read(directory.resolve("output")));
  }

  private static List<Step> steps(Path page) {
    List<Step> steps = new ArrayList<>();
    boolean inShellBlock = false;
    for (String line : read(page).lines().toList()) {
      if (line.startsWith("```")) {
        inShellBlock = line.equals("```sh");
      } else if (inShellBlock && line.stripLeading().startsWith(EXPECTED)) {
        steps.getLast().expected().add(line.stripLeading().substring(EXPECTED.length()));
      } else if (inShellBlock && (line.startsWith(" ") || line.equals("fi"))) {
        Step open = steps.removeLast();
        steps.add(new Step(open.command() + "\n" + line, open.expected()));
      } else if (inShellBlock && !line.isBlank()) {
        steps.add(new Step(line, new ArrayList<>()));
      }
    }
    return steps;
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException failure) {
      return "(" + failure.getMessage() + ")";
    }
  }
}
