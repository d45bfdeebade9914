package io.lockstep.system.clients.java;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JsonFactory;
import io.lockstep.client.Lockstep;
import io.lockstep.junit.LockstepNode;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.ProgressWait;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the Java examples of all pages under docs as one Java 17 program. */
public class ReferenceExamplesIT {
  private static final Pattern EXAMPLE = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

  /** A worker runs until an interrupt, so such an example is only compiled. */
  private static final Pattern ENDLESS = Pattern.compile("(?m)^ls\\.shards\\([^;]*\\.run\\(");

  /** Marks an example for ZooKeeper's protocol, which needs Curator in place of the client. */
  private static final String CURATOR = "CuratorFramework";

  private static final String PROGRAM =
      """
      import io.lockstep.client.*;
      import java.nio.file.Files;
      import java.nio.file.Path;
      import java.time.*;
      import java.util.*;
      import java.util.concurrent.*;

      public class Examples {
        static String consume(int shard) throws InterruptedException {
          return "";
        }

        public static void main(String[] args) throws Exception {
          try (Lockstep ls = Lockstep.connect()) {
            EXAMPLES
          }
        }
      }
      """;

  /** The examples print lists, so they need a node without the objects of other tests. */
  @Test
  void examplesRunWithOnlyTheClientAndJackson(@TempDir Path folder) throws Exception {
    try (LockstepNode node = LockstepNode.start()) {
      runExamples(node, folder);
    }
  }

  @Test
  void exampleForCuratorCompiles(@TempDir Path folder) throws IOException {
    Path docs = Path.of(System.getProperty("lockstep.home"), "docs");
    Matcher example =
        EXAMPLE.matcher(Files.readString(docs.resolve("how-to/use-zookeeper-clients.md")));
    assertTrue(example.find() && example.group(1).contains(CURATOR));
    String program =
        """
        import org.apache.curator.framework.*;
        import org.apache.curator.retry.*;

        class Example { void run() throws Exception { %s } }
        """
            .formatted(example.group(1));
    Path source = Files.writeString(folder.resolve("Example.java"), program);
    ByteArrayOutputStream errors = new ByteArrayOutputStream();

    int status =
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, errors, "-proc:none", source.toString());

    assertEquals(0, status, errors.toString(StandardCharsets.UTF_8));
  }

  @Test
  void serviceRegistersAgainAfterItsLeaseIsLost(@TempDir Path folder) throws Exception {
    Path page = Path.of(System.getProperty("lockstep.home"), "docs/how-to/register-services.md");
    Matcher example = EXAMPLE.matcher(Files.readString(page));
    assertTrue(example.find());
    String loseLease =
        """
        Callable<String> awaitLease = () -> {
          while (ls.kv().get("services/api/n1").isEmpty()) {}
          return ls.kv().get("services/api/n1").orElseThrow().lease().orElseThrow();
        };
        String first = awaitLease.call();
        var url = new java.net.URL(System.getenv("LOCKSTEP_ENDPOINTS") + "/v1/leases/" + first);
        var revocation = (java.net.HttpURLConnection) url.openConnection();
        revocation.setRequestMethod("DELETE");
        revocation.getInputStream().close();
        System.out.println("new lease: " + !first.equals(awaitLease.call()));
        """;
    String code =
        example.group(1).replace("// Serve requests here.", loseLease)
            + "System.out.println(ls.kv().list(\"services/\"));";

    try (LockstepNode node = LockstepNode.start()) {
      assertEquals(
          List.of("new lease: true", "[]"), run(PROGRAM.replace("EXAMPLES", code), node, folder));
    }
  }

  /** Returns the lines that the program prints. */
  private static List<String> run(String code, LockstepNode node, Path folder) throws Exception {
    Path source = Files.writeString(folder.resolve("Examples.java"), code);
    Path output = folder.resolve("output");
    Path errors = folder.resolve("errors");
    ProcessBuilder builder =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                locationOf(Lockstep.class) + File.pathSeparator + locationOf(JsonFactory.class),
                "--source",
                "17",
                source.toString())
            .redirectOutput(output.toFile())
            .redirectError(errors.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("LOCKSTEP_"));
    builder.environment().put("LOCKSTEP_ENDPOINTS", node.endpoint());

    Process program = builder.start();
    try {
      assertTrue(
          ProgressWait.untilExit(program, Program.BOUND, output.toFile()::length),
          "the program ends");
    } finally {
      program.destroyForcibly();
    }

    assertEquals(0, program.exitValue(), Files.readString(errors));
    return Files.readAllLines(output);
  }

  private static void runExamples(LockstepNode node, Path folder) throws Exception {
    List<String> ofReferencePage =
        List.of(
            ".+ and 0 waiters",
            "sending the mail of .+",
            "PUT flags/search",
            "off",
            "worker 0",
            "leader (?!unknown).+",
            "[1-9]\\d+",
            "\\[.*]");
    List<String> lines = run(program(), node, folder);
    assertLinesMatch(
        ofReferencePage,
        lines.stream().skip(Math.max(0, lines.size() - ofReferencePage.size())).toList());
  }

  /** Returns the source of the class {@code Examples}. */
  public static String program() throws IOException {
    Path docs = Path.of(System.getProperty("lockstep.home"), "docs");
    return PROGRAM.replace("EXAMPLES", examples(docs));
  }

  /** Returns each example as a block, those of the reference page last. */
  private static String examples(Path docs) throws IOException {
    List<Path> pages;
    try (Stream<Path> files = Files.walk(docs)) {
      pages =
          files
              .filter(file -> file.toString().endsWith(".md"))
              // These examples are whole classes. NewProjectsIT runs one in a project of its own.
              .filter(file -> !file.endsWith("test-your-service.md"))
              // These examples run until a signal. TabbedExamplesIT runs them.
              .filter(file -> !file.endsWith("elect-a-leader.md"))
              .sorted()
              .sorted(Comparator.comparing(page -> page.endsWith("java-client.md")))
              .toList();
    }
    StringBuilder blocks = new StringBuilder();
    for (Path page : pages) {
      EXAMPLE
          .matcher(Files.readString(page))
          .results()
          .map(example -> example.group(1))
          .filter(code -> !code.contains(CURATOR))
          .map(code -> (ENDLESS.matcher(code).find() ? "if (false) {\n" : "{\n") + code + "}\n")
          .forEach(blocks::append);
    }
    return blocks.toString();
  }

  private static Path locationOf(Class<?> type) throws URISyntaxException {
    return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
  }
}
