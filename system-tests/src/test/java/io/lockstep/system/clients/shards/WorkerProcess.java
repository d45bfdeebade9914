package io.lockstep.system.clients.shards;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.clients.python.Python;
import io.lockstep.system.harness.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A worker of the group {@code orders} that writes a {@link WorkLog}. */
final class WorkerProcess implements AutoCloseable {
  private static final Path HOME = Path.of(System.getProperty("lockstep.home")).toAbsolutePath();
  private static final Path SCRIPTS = HOME.resolve("system-tests/src/test/resources/shards");

  /** The names of the workers. Each implies a client. */
  enum Name {
    SHELL_1,
    JAVA,
    THREADS,
    ASYNCIO,
    SHELL_2
  }

  private final Name name;
  private final Program program;

  WorkerProcess(Name name, int ttlSeconds, String endpoints, Path folder) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("LOCKSTEP_ENDPOINTS=" + endpoints));
    arguments.addAll(command(name, "" + ttlSeconds));
    this.name = name;
    this.program = new Program(folder, Path.of("/usr/bin/env"), arguments);
  }

  private static List<String> command(Name name, String ttl) {
    String python = SCRIPTS + "/worker.py";
    return switch (name) {
      case SHELL_1, SHELL_2 ->
          List.of(
              HOME + "/bin/lockstep-cli",
              "shard",
              "orders",
              "--count=64",
              "--worker=" + name,
              "--ttl=" + ttl + "s",
              "--",
              "bash",
              SCRIPTS + "/task.bash",
              name.name());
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

  void assertAlive() throws IOException {
    assertTrue(program.isAlive(), name + ": " + program.log());
  }

  @Override
  public void close() {
    ProcessHandle.of(program.pid())
        .ifPresent(process -> process.descendants().forEach(ProcessHandle::destroyForcibly));
    program.close();
  }
}
