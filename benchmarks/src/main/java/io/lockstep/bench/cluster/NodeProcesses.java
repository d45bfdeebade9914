package io.lockstep.bench.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/** The processes of a cluster, with their data below one directory. */
public final class NodeProcesses implements AutoCloseable {
  /** The unit of times in {@code /proc/PID/stat}, on all Linux systems for user programs. */
  private static final long MICROS_PER_TICK = 10_000;

  private static final Pattern RESIDENT = Pattern.compile("VmRSS:\\s+([0-9]+) kB");
  private static final Pattern WRITTEN = Pattern.compile("\nwrite_bytes: ([0-9]+)");
  private static final int STOP_SECONDS = 60;

  private final Cluster cluster;
  private final Launcher launcher;
  private final Path directory;
  private final Map<Integer, Process> processes = new TreeMap<>();

  private long endedMicros;

  /** Gives the command that starts a node, as {@link Cluster#command} does. */
  public interface Launcher {
    List<String> command(int node, Path directory) throws IOException;
  }

  NodeProcesses(Cluster cluster, Launcher launcher, Path directory) {
    this.launcher = launcher;
    this.cluster = cluster;
    this.directory = directory;
  }

  /** Starts a node, with the data that it has. */
  public void start(int node) throws IOException {
    Path data = Files.createDirectories(data(node));
    processes.put(
        node,
        new ProcessBuilder(launcher.command(node, data))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log(node).toFile()))
            .start());
  }

  /** Stops a node with SIGTERM, and waits until it has ended. */
  public void stop(int node) {
    end(node, Process::destroy);
  }

  private Process process(int node) {
    return Objects.requireNonNull(processes.get(node));
  }

  /** The data directory of a node. */
  public Path data(int node) {
    return directory.resolve("n" + (node + 1));
  }

  private Path log(int node) {
    return directory.resolve("n" + (node + 1) + ".log");
  }

  /** Throws if a node has ended. The message contains the end of its log. */
  public void requireRunning() throws IOException {
    for (int node : processes.keySet()) {
      if (!process(node).isAlive()) {
        List<String> lines = Files.readAllLines(log(node));
        throw new IOException(
            "a node of "
                + cluster.product()
                + " has ended:\n"
                + String.join("\n", lines.subList(Math.max(0, lines.size() - 10), lines.size())));
      }
    }
  }

  /** Kills a node as {@code kill -9} does. */
  public void kill(int node) {
    process(node).destroyForcibly();
  }

  /** Kills a node, and waits until it has ended. The other methods then no longer expect it. */
  public void crash(int node) {
    end(node, Process::destroyForcibly);
  }

  private void end(int node, Consumer<Process> signal) {
    Process process = process(node);
    endedMicros += cpuMicros(process);
    signal.accept(process);
    awaitEnd(process);
    processes.remove(node);
  }

  /** The processor time of all nodes. A node that was stopped counts up to its signal. */
  public long cpuMicros() {
    return endedMicros + processes.values().stream().mapToLong(NodeProcesses::cpuMicros).sum();
  }

  public long cpuMicros(int node) {
    return cpuMicros(process(node));
  }

  private static long cpuMicros(Process process) {
    // The name in parentheses may contain spaces. Fields 14 and 15 are the user and system time.
    String stat = read(process, "stat");
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) * MICROS_PER_TICK;
  }

  /** The greatest memory of a node, in MiB. */
  public long memoryMebibytes() {
    return memoryKibibytes().max().orElse(0) / 1_024;
  }

  /** The resident memory of each node. */
  public LongStream memoryKibibytes() {
    return processes.keySet().stream().mapToLong(this::memoryKibibytes);
  }

  public long memoryKibibytes(int node) {
    return number(node, "status", RESIDENT);
  }

  /** The bytes that a node has written to the disk. */
  public long writtenBytes(int node) {
    return number(node, "io", WRITTEN);
  }

  /** Zero if the file lacks the number, as it does while a process ends. */
  private long number(int node, String file, Pattern pattern) {
    Matcher found = pattern.matcher(read(process(node), file));
    return found.find() ? Long.parseLong(found.group(1)) : 0;
  }

  public long pid(int node) {
    return process(node).pid();
  }

  /** The size of the objects that a node keeps, in MiB. The node must be a JVM. */
  public double liveHeapMebibytes(int node) throws IOException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    // The command collects the garbage first. Its last line is: Total OBJECTS BYTES
    String total = Commands.run(jcmd, Long.toString(pid(node)), "GC.class_histogram").getLast();
    return Long.parseLong(total.substring(total.lastIndexOf(' ') + 1)) / (double) (1 << 20);
  }

  private static String read(Process process, String file) {
    try {
      return Files.readString(Path.of("/proc", Long.toString(process.pid()), file));
    } catch (IOException e) {
      throw new UncheckedIOException("a node has ended", e);
    }
  }

  /** Kills all nodes and waits until they have ended. Their data remains. */
  @Override
  public void close() {
    processes.values().forEach(Process::destroyForcibly);
    processes.values().forEach(NodeProcesses::awaitEnd);
    processes.clear();
  }

  private static void awaitEnd(Process process) {
    try {
      if (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
        throw new IllegalStateException("a node does not end: process " + process.pid());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
