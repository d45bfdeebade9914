package io.lockstep.bench.compare;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.lockstep.bench.cluster.Cluster;
import io.lockstep.bench.cluster.Commands;
import io.lockstep.bench.cluster.LockstepCluster;
import io.lockstep.bench.cluster.LockstepZookeeperCluster;
import io.lockstep.bench.cluster.RunningCluster;
import io.lockstep.bench.cluster.ZookeeperCluster;
import io.lockstep.bench.load.Measurement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** Runs lock cycles in a Python process, through Lockstep's client or kazoo. */
public final class PythonLibraries {
  public static final PythonLibraries NONE = new PythonLibraries(List.of(), false);

  /** Debian installs kazoo for its own Python, which need not be the first on the path. */
  public static final List<String> USUAL_PROGRAMS = List.of("python3", "/usr/bin/python3");

  private static final int SECONDS_OVER_MAX = 60;

  /** Starts the script; empty if there is no Python. */
  private final List<String> command;

  private final boolean hasKazoo;

  private PythonLibraries(List<String> command, boolean hasKazoo) {
    this.command = command;
    this.hasKazoo = hasKazoo;
  }

  /**
   * Chooses the first program that has kazoo, or else the first, and prints what it has found.
   *
   * @param client the folder with the package {@code lockstep}
   */
  public static PythonLibraries find(
      List<String> programs, Path script, Path client, Consumer<String> out) {
    String program = programs.getFirst();
    String kazoo = null;
    for (String candidate : programs) {
      kazoo = evaluate(candidate, "from kazoo.version import __version__ as v; print(v)");
      if (kazoo != null) {
        program = candidate;
        break;
      }
    }
    String python = evaluate(program, "import platform; print(platform.python_version())");
    if (python == null) {
      out.accept("The Python rows are left out: " + program + " does not run. Use --python.");
      return NONE;
    }
    out.accept("Python: " + python);
    out.accept(
        kazoo != null
            ? "kazoo: " + kazoo
            : "kazoo is left out, because "
                + program
                + " cannot import it. Install python3-kazoo, or name another program with"
                + " --python.");
    return new PythonLibraries(
        List.of("env", "PYTHONPATH=" + client, program, "-B", script.toString()), kazoo != null);
  }

  private static @Nullable String evaluate(String program, String code) {
    try {
      return Commands.run(program, "-c", code).getLast();
    } catch (IOException missing) {
      return null;
    }
  }

  /** Threads that share one client, and use {@code locks} locks. Null without a library. */
  @Nullable Workload create(RunningCluster running, int threads, int locks) {
    Cluster cluster = running.cluster;
    boolean kazoo =
        hasKazoo
            && (cluster instanceof ZookeeperCluster || cluster instanceof LockstepZookeeperCluster);
    if (command.isEmpty() || !(kazoo || cluster instanceof LockstepCluster)) {
      return null;
    }
    List<String> line = new ArrayList<>(command);
    line.add(kazoo ? "kazoo" : "lockstep");
    line.add(cluster.clientPorts().stream().map(port -> "127.0.0.1:" + port).collect(joining(",")));
    line.addAll(List.of(Integer.toString(threads), Integer.toString(locks)));
    try {
      Process python =
          new ProcessBuilder(line).redirectError(ProcessBuilder.Redirect.INHERIT).start();
      return new Workload(seconds -> turn(python, running, seconds), () -> stop(python));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Measurement turn(Process python, RunningCluster running, int seconds) {
    long cpuBefore = running.nodes.cpuMicros();
    CompletableFuture<Void> inTime = killAfter(python, seconds + SECONDS_OVER_MAX);
    String line;
    try {
      python.outputWriter(UTF_8).append(seconds + "\n").flush();
      line = python.inputReader(UTF_8).readLine();
    } catch (IOException ended) {
      line = null;
    }
    inTime.complete(null);
    if (line == null) {
      throw new IllegalStateException(
          "the Python client of " + running.cluster.product() + " failed or did not finish");
    }
    Histogram latencies = Measurement.emptyLatencies();
    Pattern.compile("[0-9]+")
        .matcher(line)
        .results()
        .forEach(micros -> latencies.recordValue(Long.parseLong(micros.group())));
    return new Measurement(seconds, latencies, 0, running.nodes.cpuMicros() - cpuBefore, 0);
  }

  /** Lets the client close, so that no session or lease of it expires during a later work. */
  private static void stop(Process python) {
    CompletableFuture<Void> inTime = killAfter(python, SECONDS_OVER_MAX);
    try {
      python.getOutputStream().close();
    } catch (IOException ended) {
      python.destroyForcibly();
    }
    python.onExit().join();
    inTime.complete(null);
  }

  /** Kills the process unless the result is completed in time. */
  private static CompletableFuture<Void> killAfter(Process python, int seconds) {
    CompletableFuture<Void> inTime = new CompletableFuture<>();
    var _ =
        inTime
            .orTimeout(seconds, TimeUnit.SECONDS)
            .exceptionally(
                late -> {
                  python.destroyForcibly();
                  return null;
                });
    return inTime;
  }
}
