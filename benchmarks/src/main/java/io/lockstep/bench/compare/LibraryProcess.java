package io.lockstep.bench.compare;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.lockstep.bench.cluster.RunningCluster;
import io.lockstep.bench.load.Measurement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * A program that measures a client library in a process of its own. Its last two arguments are the
 * name of the library and the ports of the nodes. Each line of its input starts a turn, and has the
 * seconds and one of these works:
 *
 * <ul>
 *   <li>{@code lock THREADS LOCKS} acquires and releases; Node and asyncio have one task
 *   <li>{@code get BYTES} and {@code put BYTES} use one key
 *   <li>{@code watch FIRST COUNT} opens a watch, and reads the events of consecutive revisions
 *   <li>{@code clients COUNT} gives each thread a client and a lock of its own; only Java
 *   <li>{@code virtual THREADS} gets and puts in virtual threads with one client; only Java
 *   <li>{@code disconnect} closes the clients; only Java
 * </ul>
 *
 * <p>The program repeats the work until the time is over, and prints one line with the latency of
 * each operation in microseconds, or {@value #FAILED} in its place. It ends at the end of the
 * input, or at the first wrong result.
 */
public final class LibraryProcess implements AutoCloseable {
  static final String FAILED = "failed";

  private static final int SECONDS_OVER_MAX = 60;
  private static final Pattern NUMBER = Pattern.compile("[0-9]+");
  private static final Pattern FAILURE = Pattern.compile(FAILED);

  private final String library;
  private final RunningCluster running;
  private final Process process;

  /** Starts the program. Bare HTTP calls go to the first port. */
  public LibraryProcess(
      List<String> program, String library, RunningCluster running, List<Integer> ports) {
    this.library = library;
    this.running = running;
    List<String> line = new ArrayList<>(program);
    line.add(library);
    line.add(ports.stream().map(String::valueOf).collect(joining(",")));
    try {
      process = new ProcessBuilder(line).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  /** The number of open sockets of the program; 0 once it has ended. Any thread may call this. */
  long sockets() {
    try (Stream<Path> files = Files.list(Path.of("/proc", Long.toString(process.pid()), "fd"))) {
      return files.filter(LibraryProcess::isSocket).count();
    } catch (IOException | UncheckedIOException ended) {
      return 0;
    }
  }

  private static boolean isSocket(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor).toString().startsWith("socket:");
    } catch (IOException closed) {
      return false;
    }
  }

  /** The time of the result includes the start of the program, so the first turn is a warm-up. */
  public Measurement turn(String work, int seconds) {
    long cpuBefore = running.nodes.cpuMicros();
    CompletableFuture<Void> inTime = killAfter(seconds + SECONDS_OVER_MAX);
    long begin = System.nanoTime();
    String line;
    try {
      process.outputWriter(UTF_8).append(seconds + " " + work + "\n").flush();
      line = process.inputReader(UTF_8).readLine();
    } catch (IOException ended) {
      line = null;
    }
    double elapsed = (System.nanoTime() - begin) / 1e9;
    inTime.complete(null);
    if (line == null) {
      process.destroyForcibly().onExit().join();
      throw new IllegalStateException(
          "the client %s of %s failed or did not finish"
              .formatted(library, running.cluster.product()));
    }
    Histogram latencies = Measurement.emptyLatencies();
    NUMBER.matcher(line).results().forEach(n -> latencies.recordValue(Long.parseLong(n.group())));
    long failures = FAILURE.matcher(line).results().count();
    return new Measurement(elapsed, latencies, failures, running.nodes.cpuMicros() - cpuBefore, 0);
  }

  /** Lets the client close, so that no session or lease of it expires during a later work. */
  @Override
  public void close() {
    CompletableFuture<Void> inTime = killAfter(SECONDS_OVER_MAX);
    try {
      process.getOutputStream().close();
    } catch (IOException ended) {
      process.destroyForcibly();
    }
    process.onExit().join();
    inTime.complete(null);
  }

  /** Kills the process unless the result is completed in time. */
  private CompletableFuture<Void> killAfter(int seconds) {
    CompletableFuture<Void> inTime = new CompletableFuture<>();
    var _ =
        inTime
            .orTimeout(seconds, TimeUnit.SECONDS)
            .exceptionally(late -> {
              process.destroyForcibly();
              return null;
            });
    return inTime;
  }
}
