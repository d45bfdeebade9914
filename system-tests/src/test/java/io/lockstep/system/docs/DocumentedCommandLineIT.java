package io.lockstep.system.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.stall.Stalls;
import io.lockstep.raft.peer.Ports;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.NodeLogs;
import io.lockstep.system.harness.Tools;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Runs {@code bin/lockstep up} and the {@code bash} blocks of the README and the docs, each page in
 * one shell, and compares their output with the page. Also runs the README's Java example.
 */
@Isolated("it says how soon three nodes are ready")
class DocumentedCommandLineIT {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final Path README = ROOT.resolve("README.md");
  private static final String EXPECTED = "#=> ";

  /**
   * A command line.
   *
   * @param expected fragments that its output must hold
   */
  private record Step(String command, List<String> expected) {
    boolean continuesWith(String line) {
      boolean inHereDocument = command.contains("<< 'END'") && !command.endsWith("\nEND");
      return inHereDocument || line.startsWith(" ") || line.equals("fi");
    }
  }

  @InGroup(Group.VERIFY)
  @Test
  void readmeWorksWhenPasted(@TempDir Path directory) throws Exception {
    runOnNewCluster(directory, List.of(README));
  }

  @Test
  void commandsWorkWhenPasted(@TempDir Path directory) throws Exception {
    Tools.require("jq", "jq");
    Tools.require("ruby", "ruby");
    runOnNewCluster(directory, pages());
  }

  private static void runOnNewCluster(Path directory, List<Path> pages) throws Exception {
    prepareBuild(directory);
    Path data = directory.resolve("data");
    int base = Ports.freeWithPeers(3);
    Path upLog = directory.resolve("up.log");
    long started = System.nanoTime();
    ProcessBuilder builder =
        new ProcessBuilder(
                ROOT.resolve("bin/lockstep").toString(),
                "up",
                "--base-port",
                "" + base,
                "--data",
                data.toString())
            .redirectErrorStream(true)
            .redirectOutput(upLog.toFile());
    builder.environment().put(Stalls.VARIABLE, Stalls.THRESHOLD);
    Process up = builder.start();
    try {
      Awaitility.await("up greets")
          .atMost(Duration.ofSeconds(60))
          .pollInterval(Duration.ofMillis(50))
          .until(() -> !up.isAlive() || Files.readString(upLog).contains("Lockstep is up"));
      long millis = (System.nanoTime() - started) / 1_000_000;
      assertTrue(up.isAlive(), () -> read(upLog));
      assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(data)));
      runJavaOfReadme(directory, base);
      for (Path page : pages) {
        runPage(page, Files.createTempDirectory(directory, "page"), base, data);
      }
      up.destroy();
      assertTrue(up.waitFor(15, TimeUnit.SECONDS), "up stops its nodes");
      assertEquals(0, up.exitValue(), () -> read(upLog));
      for (String node : List.of("n1", "n2", "n3")) {
        NodeLogs.check(node, read(data.resolve(node + ".log")));
      }
      System.out.println("three ready nodes after " + millis + " ms");
    } finally {
      up.descendants().forEach(ProcessHandle::destroyForcibly);
      up.destroyForcibly();
    }
  }

  /** Builds the class cache in advance, so that it does not count as startup time. */
  private static void prepareBuild(Path directory) throws Exception {
    Process prepare =
        new ProcessBuilder(ROOT.resolve("bin/lockstep").toString(), "prepare", "--quick")
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("prepare.log").toFile())
            .start();
    assertTrue(prepare.waitFor(120, TimeUnit.SECONDS));
    assertEquals(0, prepare.exitValue(), () -> read(directory.resolve("prepare.log")));
  }

  /** The tutorial comes last, because it kills a node. */
  private static List<Path> pages() throws IOException {
    Path tutorial = ROOT.resolve("docs/tutorial.md");
    List<Path> pages = new ArrayList<>(List.of(README));
    try (Stream<Path> files = Files.walk(ROOT.resolve("docs"))) {
      files
          .filter(file -> file.toString().endsWith(".md") && !file.equals(tutorial))
          .filter(file -> !steps(read(file)).isEmpty())
          .sorted()
          .forEach(pages::add);
    }
    pages.add(tutorial);
    return pages;
  }

  private static void runJavaOfReadme(Path directory, int base) throws Exception {
    Path source =
        Files.writeString(
            directory.resolve("Example.java"),
            "import io.lockstep.client.*;\nvoid main() throws InterruptedException {\n%s}\n"
                .formatted(blockOfReadme("java")));
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String libraries = ROOT + "/clients/cli/target/lib/*";
    assertEquals(
        0,
        run(directory, base, java, "-XX:TieredStopAtLevel=1", "-cp", libraries, source.toString()),
        () -> read(directory.resolve("output")));
    assertJobIsDoneAndReset(base);
  }

  private static String blockOfReadme(String language) {
    Matcher block = Pattern.compile("(?s)```" + language + "\\n(.*?)```").matcher(read(README));
    assertTrue(block.find(), "the README has " + language);
    return block.group(1);
  }

  private static void assertJobIsDoneAndReset(int base) {
    String key = "http://127.0.0.1:" + base + "/v1/kv/jobs/last";
    Duration timeout = Duration.ofSeconds(20);
    assertEquals("done", Http.get(URI.create(key + "?raw"), timeout).body());
    assertEquals(200, Http.send("PUT", URI.create(key), "open", timeout).status());
  }

  /** Returns the exit status. The output is in the file {@code output}. */
  private static int run(Path directory, int base, String... command) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("output").toFile());
    String url = "http://127.0.0.1:";
    builder.environment().put("H", url + base);
    builder
        .environment()
        .put("LOCKSTEP_ENDPOINTS", url + base + "," + url + (base + 1) + "," + url + (base + 2));
    builder.environment().put("PATH", ROOT.resolve("bin") + ":" + System.getenv("PATH"));
    Process process = builder.start();
    try {
      assertTrue(process.waitFor(5, TimeUnit.MINUTES), "the commands end");
      return process.exitValue();
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }

  private static void runPage(Path page, Path directory, int base, Path data) throws Exception {
    List<Step> steps = steps(read(page));
    assertFalse(steps.isEmpty(), page + " has commands");
    Files.createSymbolicLink(directory.resolve("bin"), ROOT.resolve("bin"));
    Files.createSymbolicLink(directory.resolve("examples"), ROOT.resolve("examples"));
    Files.createSymbolicLink(directory.resolve("data"), data);
    StringBuilder script = new StringBuilder();
    for (int i = 0; i < steps.size(); i++) {
      script.append("{ ").append(localized(steps.get(i).command(), base)).append("\n} > ");
      script.append(directory.resolve("step-" + i)).append(" 2>&1\n");
    }
    run(directory, base, "bash", "-c", script.toString());
    List<String> missing = new ArrayList<>();
    for (int i = 0; i < steps.size(); i++) {
      String output = read(directory.resolve("step-" + i));
      for (String expected : steps.get(i).expected()) {
        if (!output.contains(expected)) {
          missing.add(
              steps.get(i).command() + "\n  should print " + expected + "\n  but did " + output);
        }
      }
    }
    assertEquals(List.of(), missing, () -> page + ": " + read(directory.resolve("output")));
  }

  private static String localized(String command, int base) {
    return command.replace(":8400", ":" + base).replace(":8402", ":" + (base + 2));
  }

  /** The commands in the {@code bash} blocks of a page, with the expected output below each. */
  private static List<Step> steps(String page) {
    List<Step> steps = new ArrayList<>();
    boolean inside = false;
    for (String line : page.lines().toList()) {
      if (line.startsWith("```")) {
        inside = line.equals("```bash");
      } else if (inside && line.stripLeading().startsWith(EXPECTED)) {
        steps.getLast().expected().add(line.stripLeading().substring(EXPECTED.length()));
      } else if (inside && !steps.isEmpty() && steps.getLast().continuesWith(line)) {
        Step open = steps.removeLast();
        steps.add(new Step(open.command() + "\n" + line, open.expected()));
      } else if (inside && !line.isBlank()) {
        steps.add(new Step(line, new ArrayList<>()));
      }
    }
    return steps;
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException unreadable) {
      return "(" + unreadable.getMessage() + ")";
    }
  }
}
