package io.lockstep.system.harness;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import io.lockstep.system.harness.hosts.NetworkHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** A child process whose standard output and standard error go to files. */
public final class Program implements AutoCloseable {
  public static final Path ETCD = Path.of("/opt/lockstep-tests/etcd-3.5/bin");
  public static final Path KUBERNETES = Path.of("/opt/lockstep-tests/kubernetes-1.34/bin");

  /** The time for one step. In a wait for a program, only the time without progress counts. */
  public static final Duration BOUND = Duration.ofMinutes(3);

  private static final int LOG_CHARACTERS = 4_000;

  private final String name;
  private final Path files;
  private final Process process;

  /** Starts a program in {@code folder}, with {@code input} as its standard input. */
  public Program(Path folder, Path program, List<String> arguments, String input)
      throws IOException {
    name = program.getFileName().toString();
    files = Files.createTempDirectory(folder, name);
    ProcessBuilder builder = new ProcessBuilder(program.toString()).directory(folder.toFile());
    builder.command().addAll(arguments);
    // The programs also read options and proxies from the environment.
    builder.environment().keySet().removeIf(key -> key.matches("ETCD.*|KUBE.*|(?i:.*_proxy)"));
    builder.redirectInput(Files.writeString(files.resolve("in"), input).toFile());
    builder.redirectOutput(files.resolve("out").toFile());
    process = builder.redirectError(files.resolve("err").toFile()).start();
  }

  public Program(Path folder, Path program, List<String> arguments) throws IOException {
    this(folder, program, arguments, "");
  }

  /** Starts a command on a host. */
  public static Program on(NetworkHost host, Path folder, List<String> command) throws IOException {
    List<String> all = host.command(command);
    return new Program(folder, Path.of(all.getFirst()), all.subList(1, all.size()));
  }

  /** Skips the test if the program is missing. */
  public static void assumeInstalled(Path program) {
    if (!Files.isExecutable(program)) {
      abort("needs " + program);
    }
  }

  /** Returns the home of Java 17. Skips the test if it is missing. */
  public static Path java17() throws IOException {
    Path installed = Path.of("/usr/lib/jvm");
    try (Stream<Path> homes = Files.isDirectory(installed) ? Files.list(installed) : Stream.of()) {
      for (Path home : homes.sorted().toList()) {
        Path release = home.resolve("release");
        if (Files.exists(release) && Files.readString(release).contains("JAVA_VERSION=\"17")) {
          return home;
        }
      }
    }
    return abort("needs Java 17 in " + installed);
  }

  public static void until(String expectation, Callable<Boolean> condition) {
    await(expectation).pollInterval(Duration.ofMillis(100)).atMost(BOUND).until(condition);
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  public String output() throws IOException {
    return Files.readString(files.resolve("out"));
  }

  /** The whole standard error. */
  public String errors() throws IOException {
    return Files.readString(files.resolve("err"));
  }

  /** The end of the standard error. */
  public String log() throws IOException {
    String log = errors();
    return name + ": " + log.substring(Math.max(0, log.length() - LOG_CHARACTERS));
  }

  /** Waits for a condition. Fails at once if the program ends before the condition holds. */
  public void awaitWhileAlive(String expectation, Callable<Boolean> condition) {
    Callable<Boolean> whileAlive =
        () -> {
          boolean alive = isAlive();
          boolean holds = condition.call();
          assertTrue(alive || holds, "no " + expectation + " before the end of " + log());
          return holds;
        };
    assertTrue(ProgressWait.until(process, BOUND, whileAlive), name + " gave no " + expectation);
  }

  public void awaitOutput(String text) {
    awaitWhileAlive(text, () -> output().contains(text));
  }

  public int awaitStatus() throws IOException, InterruptedException {
    assertTrue(
        ProgressWait.untilExit(process, BOUND, this::outputBytes), "no progress in " + log());
    return process.exitValue();
  }

  private long outputBytes() {
    return files.resolve("out").toFile().length() + files.resolve("err").toFile().length();
  }

  /** Waits until the program succeeds, and returns its output. */
  public String ok() throws IOException, InterruptedException {
    assertEquals(0, awaitStatus(), output() + log());
    return output();
  }

  /** Waits until the program fails with this text in its standard error. */
  public void failsWith(String text) throws IOException, InterruptedException {
    assertNotEquals(0, awaitStatus(), output());
    assertTrue(log().contains(text), log());
  }

  public long pid() {
    return process.pid();
  }

  /** Sends SIGTERM. */
  public Program stop() {
    process.destroy();
    return this;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
