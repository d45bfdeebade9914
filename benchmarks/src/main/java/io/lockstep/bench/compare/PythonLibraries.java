package io.lockstep.bench.compare;

import io.lockstep.bench.cluster.Cluster;
import io.lockstep.bench.cluster.Commands;
import io.lockstep.bench.cluster.LockstepCluster;
import io.lockstep.bench.cluster.LockstepZookeeperCluster;
import io.lockstep.bench.cluster.RunningCluster;
import io.lockstep.bench.cluster.ZookeeperCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Starts the script that measures Lockstep's Python clients and kazoo. */
public final class PythonLibraries {
  public static final PythonLibraries NONE = new PythonLibraries(List.of(), Path.of(""), false);

  /** Debian installs kazoo for its own Python, which need not be the first on the path. */
  public static final List<String> USUAL_PROGRAMS = List.of("python3", "/usr/bin/python3");

  /** Starts the script; empty if there is no Python. */
  private final List<String> command;

  private final Path home;
  private final boolean hasKazoo;

  private PythonLibraries(List<String> command, Path home, boolean hasKazoo) {
    this.home = home;
    this.command = command;
    this.hasKazoo = hasKazoo;
  }

  /**
   * Chooses the first program that has kazoo, or else the first, and prints what it has found.
   *
   * @param home the checkout whose client takes the locks of a comparison
   */
  public static PythonLibraries find(
      List<String> programs, Path script, Path home, Consumer<String> out) {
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
    return new PythonLibraries(List.of(program, "-B", script.toString()), home, kazoo != null);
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
    LibraryProcess python =
        new LibraryProcess(
            program(home), kazoo ? "kazoo" : "python", running, cluster.clientPorts());
    return new Workload(
        seconds -> python.turn("lock " + threads + " " + locks, seconds), python::close);
  }

  /** The program of a {@link LibraryProcess} with the client of this checkout. */
  public List<String> program(Path checkout) {
    if (command.isEmpty()) {
      throw new IllegalStateException("there is no Python");
    }
    String path = "PYTHONPATH=" + checkout.resolve("clients/python/src");
    return Stream.concat(Stream.of("env", path), command.stream()).toList();
  }
}
