package io.lockstep.cli;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/**
 * A process that runs a script under a grant. In the script, {@code cat <&8} blocks until {@link
 * #finish}. All its processes inherit a lock on a file, so the kernel knows whether one is left.
 */
final class Job implements AutoCloseable {
  static final Path HOME = Path.of(System.getProperty("lockstep.home"));
  private static final Duration BOUND = Duration.ofMinutes(2);

  private final Path folder;
  private final RandomAccessFile pipe;
  private final Process client;

  /** Runs {@code lockstep ARGUMENTS -- bash -c SCRIPT} in a new folder below the given one. */
  Job(Path parent, String endpoints, String script, String... arguments) throws Exception {
    this(
        parent,
        Map.of("LOCKSTEP_ENDPOINTS", endpoints),
        commandLine("exec 8< pipe 9> running; flock 9; " + script, arguments));
  }

  Job(Path parent, Map<String, String> environment, List<String> command) throws Exception {
    folder = Files.createTempDirectory(parent, "job");
    assertEquals(0, run(List.of("mkfifo", folder.resolve("pipe").toString())));
    pipe = new RandomAccessFile(folder.resolve("pipe").toFile(), "rw");
    // A build that runs in the background of a shell ignores SIGINT, and children inherit that.
    List<String> words = new ArrayList<>(List.of("env", "--default-signal"));
    words.addAll(command);
    ProcessBuilder builder = new ProcessBuilder(words).directory(folder.toFile());
    builder.environment().putAll(environment);
    builder.redirectErrorStream(true).redirectOutput(folder.resolve("output").toFile());
    client = builder.start();
  }

  private static List<String> commandLine(String script, String... arguments) {
    List<String> words = new ArrayList<>(List.of(HOME.resolve("bin/lockstep-cli").toString()));
    words.addAll(List.of(arguments));
    words.addAll(List.of("--", "bash", "-c", script));
    return words;
  }

  static void until(String expectation, Callable<Boolean> condition) {
    await(expectation).pollInterval(Duration.ofMillis(50)).atMost(BOUND).until(condition);
  }

  Process client() {
    return client;
  }

  String output() throws IOException {
    return Files.readString(folder.resolve("output"));
  }

  Job awaitOutput(String text) throws IOException {
    until(text, () -> !client.isAlive() || output().contains(text));
    assertTrue(output().contains(text), output());
    return this;
  }

  /** A command that succeeds only if no process of the script is left. */
  List<String> probe() {
    return List.of("flock", "--nonblock", folder.resolve("running").toString(), "true");
  }

  boolean hasProcesses() throws Exception {
    return run(probe()) != 0;
  }

  /** Signals only the client. */
  void signal(String name) throws Exception {
    String kill = "kill -" + name + " " + client.pid();
    assertEquals(0, run(List.of("sh", "-c", kill)), output());
  }

  void finish() throws IOException {
    pipe.close();
  }

  int awaitStatus() throws Exception {
    assertTrue(client.waitFor(BOUND.toSeconds(), TimeUnit.SECONDS), output());
    return client.exitValue();
  }

  void assertStatus(int expected) throws Exception {
    assertEquals(expected, awaitStatus(), output());
  }

  @Override
  public void close() throws IOException {
    finish();
    client.destroyForcibly().onExit().join();
  }

  private static int run(List<String> command) throws Exception {
    return new ProcessBuilder(command).start().waitFor();
  }
}
