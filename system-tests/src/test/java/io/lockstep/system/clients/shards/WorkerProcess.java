package io.lockstep.system.clients.shards;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.clients.python.Python;
import io.lockstep.system.harness.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A worker that writes a {@link WorkLog}. */
public final class WorkerProcess implements AutoCloseable {
  private static final Path HOME = Path.of(System.getProperty("lockstep.home")).toAbsolutePath();
  private static final Path SCRIPTS = HOME.resolve("system-tests/src/test/resources/shards");
  static final Path LAUNCHER = HOME.resolve("bin/lockstep-cli");

  /** The names of the workers of the group {@code orders}. Each implies a client. */
  enum Name {
    SHELL_1,
    JAVA,
    THREADS,
    ASYNCIO,
    SHELL_2
  }

  private final String name;
  private final Program program;

  WorkerProcess(Name name, int ttlSeconds, String endpoints, Path folder) throws IOException {
    this(name.name(), command(name, "" + ttlSeconds), endpoints, folder);
  }

  WorkerProcess(String name, List<String> command, String endpoints, Path folder)
      throws IOException {
    List<String> arguments = new ArrayList<>(List.of("LOCKSTEP_ENDPOINTS=" + endpoints));
    arguments.addAll(command);
    this.name = name;
    this.program = new Program(folder, Path.of("/usr/bin/env"), arguments);
  }

  static List<String> shell(Path launcher, String group, String worker, List<String> options) {
    List<String> command =
        new ArrayList<>(List.of(launcher.toString(), "shard", group, "--worker=" + worker));
    command.addAll(options);
    command.addAll(List.of("--", "bash", SCRIPTS + "/task.bash", worker));
    return command;
  }

  private static List<String> command(Name name, String ttl) {
    String python = SCRIPTS + "/worker.py";
    return switch (name) {
      case SHELL_1, SHELL_2 ->
          shell(LAUNCHER, "orders", name.name(), List.of("--count=64", "--ttl=" + ttl + "s"));
      case JAVA ->
          List.of(
              System.getProperty("java.home") + "/bin/java",
              "-XX:+UseSerialGC",
              "-XX:TieredStopAtLevel=1",
              "-cp",
              System.getProperty("java.class.path"),
              JavaWorkerMain.class.getName(),
              name.name(),
              ttl);
      case THREADS -> Python.command(List.of(), python, "threads", name.name(), ttl);
      case ASYNCIO -> Python.command(List.of(), python, "asyncio", name.name(), ttl);
    };
  }

  /** Signals the process that renews the lease. In the command line, that is the JVM. */
  void signal(String signal) throws Exception {
    long pid =
        ProcessHandle.of(program.pid())
            .orElseThrow()
            .descendants()
            .filter(process -> process.info().command().orElse("").endsWith("/java"))
            .map(ProcessHandle::pid)
            .findFirst()
            .orElse(program.pid());
    assertEquals(
        0, new ProcessBuilder("bash", "-c", "kill -" + signal + " " + pid).start().waitFor());
  }

  void kill() throws Exception {
    signal("KILL");
    program.awaitStatus();
  }

  void stop() throws Exception {
    program.stop().awaitStatus();
  }

  String errors() throws IOException {
    return program.errors();
  }

  void awaitError(String text) {
    program.awaitWhileAlive(text, () -> errors().contains(text));
  }

  public void assertAlive() throws IOException {
    assertTrue(program.isAlive(), name + ": " + program.log());
  }

  @Override
  public void close() {
    ProcessHandle.of(program.pid())
        .ifPresent(process -> process.descendants().forEach(ProcessHandle::destroyForcibly));
    program.close();
  }
}
