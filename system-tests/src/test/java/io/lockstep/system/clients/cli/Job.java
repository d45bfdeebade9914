package io.lockstep.system.clients.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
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
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A process that runs a script under a grant. In the script, {@code cat <&8} blocks until {@link
 * #finish}. All its processes inherit a lock on a file, so the kernel knows whether one is left.
 */
final class Job implements AutoCloseable {
  static final Path HOME = Path.of(System.getProperty("lockstep.home"));
  static final String LAUNCHER = HOME.resolve("bin/lockstep-cli").toString();
  private static final Duration BOUND = Duration.ofMinutes(2);

  /** The processes beside the command. {@link Runner#roles} has those of each program. */
  enum Role {
    LAUNCHER,
    PARENT,
    HOLDER,
    GUARD
  }

  private final Path folder;
  private final RandomAccessFile pipe;
  private final Process client;

  /** Runs {@code lockstep ARGUMENTS -- bash -c SCRIPT} in a new folder below the given one. */
  Job(Path parent, String endpoints, String script, String... arguments) throws Exception {
    this(
        parent,
        Map.of("LOCKSTEP_ENDPOINTS", endpoints),
        commandLine(Runner.SHELL, script, arguments));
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

  /** Runs a script of bash that finds {@code lockstep} on its PATH. */
  static Job shell(Path parent, String endpoints, String script, String... arguments)
      throws Exception {
    return Runner.SHELL.shell(parent, endpoints, script, arguments);
  }

  static List<String> commandLine(Runner runner, String script, String... arguments) {
    List<String> words = new ArrayList<>(List.of(runner.path()));
    words.addAll(List.of(arguments));
    words.addAll(List.of("--", "bash", "-c", "exec 8< pipe 9> running; flock 9; " + script));
    return words;
  }

  static void until(String expectation, Callable<Boolean> condition) {
    await(expectation).pollInterval(Duration.ofMillis(50)).atMost(BOUND).until(condition);
  }

  Process client() {
    return client;
  }

  /** The process that has this role now, if there is one. */
  Optional<ProcessHandle> process(Role role) {
    Stream<ProcessHandle> children = client.children().flatMap(ProcessHandle::children);
    return switch (role) {
      case LAUNCHER -> Optional.of(client.toHandle());
      case PARENT -> children.filter(Job::isJava).findFirst().flatMap(ProcessHandle::parent);
      case HOLDER ->
          Stream.concat(children.filter(Job::isJava), client.children().filter(Job::isStaticHolder))
              .findFirst();
      case GUARD ->
          children
              .filter(Job::isJava)
              .flatMap(ProcessHandle::children)
              .filter(child -> child.info().commandLine().orElse("").contains("$GUARD"))
              .findFirst();
    };
  }

  /** The holder of {@code lockstep-run} takes this name when it catches signals. */
  private static boolean isStaticHolder(ProcessHandle process) {
    try {
      return Files.readString(Path.of("/proc/" + process.pid(), "comm")).equals("grant-holder\n");
    } catch (IOException exited) {
      return false;
    }
  }

  private static boolean isJava(ProcessHandle process) {
    return process.info().command().orElse("").endsWith("/java");
  }

  Path file(String name) {
    return folder.resolve(name);
  }

  String output() throws IOException {
    return new String(Files.readAllBytes(folder.resolve("output")), UTF_8);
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
    signal(Role.LAUNCHER, name);
  }

  void signal(Role role, String name) throws Exception {
    assertTrue(signal(process(role).orElseThrow(), name), output());
  }

  /** Returns false if the process has exited. */
  static boolean signal(ProcessHandle process, String name) throws Exception {
    return run(List.of("bash", "-c", "kill -" + name + " " + process.pid())) == 0;
  }

  /** Waits for the status 0, and returns the output. */
  String ok() throws Exception {
    assertStatus(0);
    return output();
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
