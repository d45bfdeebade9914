package io.lockstep.bench.fleet;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.bench.cluster.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The process with all clients of a fleet. Its source is in {@code src/main/go}. */
public final class FleetClients implements AutoCloseable {
  /** The kinds of clients. */
  public enum Kind {
    /** Lockstep's Go client, with a lock and a watch. */
    GO,
    /** The same without the watch. The difference is the cost of an idle watch. */
    LOCK,
    /** A simple client of etcd's gRPC API, with a lease. */
    GRPC,
    /** A simple client of ZooKeeper's protocol, with a session. */
    ZOOKEEPER;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The present holders, and how often a holder had to stop so far. */
  record Counts(int holders, int stops) {}

  private final Process process;

  FleetClients(Path program, Kind kind, int count, List<Integer> ports, Path certificate)
      throws IOException {
    String addresses =
        ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    ProcessBuilder builder =
        new ProcessBuilder(
            program.toString(),
            "-kind=" + kind,
            "-clients=" + count,
            "-addresses=" + addresses,
            "-certs=" + certificate);
    builder.environment().keySet().removeIf(name -> name.startsWith("LOCKSTEP_"));
    process = builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
  }

  /** Compiles the program into {@code folder}, with the Go client in {@code library}. */
  public static Path build(String go, Path source, Path library, Path folder) throws IOException {
    String module = Files.readString(source.resolve("go.mod"));
    String replaced =
        module.substring(0, module.indexOf("=>")) + "=> \"" + library.toAbsolutePath() + "\"\n";
    Path file = Files.writeString(folder.resolve("go.mod"), replaced).toAbsolutePath();
    Path program = file.resolveSibling("fleet");
    Commands.run(
        "env",
        "CGO_ENABLED=0",
        go,
        "-C",
        source.toString(),
        "build",
        "-buildvcs=false",
        "-modfile=" + file,
        "-o=" + program);
    return program;
  }

  Counts counts() throws IOException {
    process.outputWriter(UTF_8).append('\n').flush();
    String line = process.inputReader(UTF_8).readLine();
    if (line == null) {
      throw new IOException("the clients have ended: see their message above");
    }
    String[] numbers = line.split(" ", -1);
    return new Counts(Integer.parseInt(numbers[0]), Integer.parseInt(numbers[1]));
  }

  Duration cpuTime() {
    return process.info().totalCpuDuration().orElseThrow();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
