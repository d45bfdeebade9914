package io.lockstep.bench.fleet;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.bench.cluster.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The processes with the clients of a fleet. Their source is in {@code src/main/go}. */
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
    ZOOKEEPER,
    /** A simple client without TLS, with a lock. It uses Lockstep's API or etcd's JSON gateway. */
    PLAIN;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The present holders, and how often a holder had to stop so far. */
  record Counts(int holders, int stops) {}

  /** The clients of a run. They start evenly over {@code arrivalSeconds}. */
  public record Fleet(
      Path program, Kind kind, int size, int ttlSeconds, int arrivalSeconds, Path certificate) {}

  /** Leaves room below a limit of 20,000 open files. */
  static final int PER_PROCESS = 15_000;

  private final List<Process> processes = new ArrayList<>();

  /** {@code isEtcd} lets plain clients use etcd's JSON gateway. */
  FleetClients(Fleet fleet, List<Integer> ports, boolean isEtcd, int perProcess)
      throws IOException {
    String addresses =
        ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    for (int first = 0; first < fleet.size; first += perProcess) {
      ProcessBuilder builder =
          new ProcessBuilder(
              fleet.program.toString(),
              "-kind=" + (isEtcd && fleet.kind == Kind.PLAIN ? "gateway" : fleet.kind),
              "-first=" + first,
              "-clients=" + Math.min(perProcess, fleet.size - first),
              "-ttl=" + fleet.ttlSeconds + "s",
              "-arrival=" + fleet.arrivalSeconds + "s",
              "-addresses=" + addresses,
              "-certs=" + fleet.certificate);
      builder.environment().keySet().removeIf(name -> name.startsWith("LOCKSTEP_"));
      processes.add(builder.redirectError(ProcessBuilder.Redirect.INHERIT).start());
    }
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
    for (Process process : processes) {
      process.outputWriter(UTF_8).append('\n').flush();
    }
    int holders = 0;
    int stops = 0;
    for (Process process : processes) {
      String line = process.inputReader(UTF_8).readLine();
      if (line == null) {
        throw new IOException("the clients have ended: see their message above");
      }
      String[] numbers = line.split(" ", -1);
      holders += Integer.parseInt(numbers[0]);
      stops += Integer.parseInt(numbers[1]);
    }
    return new Counts(holders, stops);
  }

  Duration cpuTime() {
    return processes.stream()
        .map(process -> process.info().totalCpuDuration().orElseThrow())
        .reduce(Duration.ZERO, Duration::plus);
  }

  @Override
  public void close() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }
}
