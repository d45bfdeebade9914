package io.lockstep.system.harness;

import io.lockstep.ops.metrics.Scrape;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * Measures the longest time for which the machine has held up some nodes: a pause of the host or of
 * this process, which runs the proxies; a thread of a node that cannot run; or a slow fsync. A
 * thread that computes or sleeps is not held up, so a node's own faults do not count.
 */
final class PauseMeter {
  private static final long SAMPLE_MILLIS = 25;
  private static final String FORCES = "lockstep_log_force_seconds";

  /** The event loops, among them the Raft loop, the log thread, and the garbage collector. */
  private static final List<String> THREADS = List.of("vert.x-eventloo", "log", "VM Thread");

  private final Map<TestNodeProcess, Scrape> atStart = new LinkedHashMap<>();
  private final List<Watched> threads = new ArrayList<>();
  private final AtomicReference<Delay> longest = new AtomicReference<>(Delay.NONE);
  private final Recurring sampling;
  private volatile long sampledNanos;

  /** What was held up, and for how long. */
  record Delay(String what, Duration length) {
    static final Delay NONE = new Delay("nothing", Duration.ZERO);

    @Override
    public String toString() {
      return length.toMillis() + " ms (" + what + ")";
    }
  }

  private record Watched(String name, Path task, Starvation starvation) {}

  /** Starts to measure. The nodes must run until {@link #stop}. */
  PauseMeter(List<TestNodeProcess> nodes) throws IOException, InterruptedException {
    for (TestNodeProcess node : nodes) {
      atStart.put(node, Figures.atSocket(node));
      findThreads(node);
    }
    sampledNanos = System.nanoTime();
    sampling =
        Recurring.start(
            "pause-meter",
            recurring -> {
              if (recurring.pause(SAMPLE_MILLIS)) {
                sample();
              }
            });
  }

  private void findThreads(TestNodeProcess node) throws IOException {
    List<String> found = new ArrayList<>();
    try (Stream<Path> tasks = Files.list(Path.of("/proc/" + node.pid() + "/task"))) {
      for (Path task : tasks.toList()) {
        String name = nameOf(task);
        if (THREADS.contains(name)) {
          found.add(name);
          threads.add(new Watched("thread " + name + " of " + node.id, task, new Starvation()));
        }
      }
    }
    if (!found.containsAll(THREADS)) {
      throw new AssertionError("of the threads " + THREADS + ", " + node.id + " has " + found);
    }
  }

  private static String nameOf(Path task) {
    try {
      return read(task, "comm").strip();
    } catch (IOException ended) {
      return "";
    }
  }

  private static String read(Path task, String file) throws IOException {
    return Files.readString(task.resolve(file), StandardCharsets.ISO_8859_1);
  }

  private void sample() throws IOException {
    for (Watched thread : threads) {
      String stat = read(thread.task(), "stat");
      char state = stat.charAt(stat.lastIndexOf(')') + 2);
      String times = read(thread.task(), "schedstat");
      long cpuNanos = Long.parseLong(times.substring(0, times.indexOf(' ')));
      note(thread.name(), thread.starvation().sample(System.nanoTime(), state, cpuNanos));
    }
    long now = System.nanoTime();
    note("the host or the test", Duration.ofNanos(now - sampledNanos).minusMillis(SAMPLE_MILLIS));
    sampledNanos = now;
  }

  private void note(String what, Duration length) {
    longest.updateAndGet(old -> length.compareTo(old.length()) > 0 ? new Delay(what, length) : old);
  }

  /** The longest delay since the start. */
  Delay longest() throws IOException, InterruptedException {
    // A pause that has just ended shows only in the next sample.
    long askedNanos = System.nanoTime();
    Awaitility.await("the next sample")
        .atMost(Duration.ofSeconds(60))
        .until(() -> sampledNanos - askedNanos > 0);
    for (Map.Entry<TestNodeProcess, Scrape> start : atStart.entrySet()) {
      TestNodeProcess node = start.getKey();
      note("an fsync of " + node.id, longestForce(start.getValue(), Figures.atSocket(node)));
    }
    return longest.get();
  }

  /**
   * The longest fsync between two scrapes. The node's maximum covers the last minutes, so it counts
   * only up to the bound of the highest bucket that has grown.
   */
  static Duration longestForce(Scrape before, Scrape after) {
    double count = after.value(FORCES + "_count") - before.value(FORCES + "_count");
    if (count == 0) {
      return Duration.ZERO;
    }
    double seconds = after.value(FORCES + "_max");
    for (String bucket : after.series(FORCES + "_bucket")) {
      String bound = bucket.replaceAll(".*le=\"|\"}", "");
      if (!bound.equals("+Inf") && after.value(bucket) - before.value(bucket) >= count) {
        seconds = Math.min(seconds, Double.parseDouble(bound));
      }
    }
    return Duration.ofNanos(Math.round(seconds * 1e9));
  }

  void stop() throws Exception {
    sampling.end();
  }

  /** Follows one thread through samples of its state, as in proc_pid_stat(5), and its CPU time. */
  static final class Starvation {
    /** A thread that gets this share of a processor is only busy. */
    private static final double ENOUGH = 0.25;

    private boolean waits;
    private long sinceNanos;
    private long cpuAtStartNanos;

    /** Returns how long the thread has been held up without interruption. */
    Duration sample(long nowNanos, char state, long cpuNanos) {
      long elapsed = nowNanos - sinceNanos;
      long ran = cpuNanos - cpuAtStartNanos;
      // A thread that has run between two samples in state D may have completed many quick fsyncs.
      boolean heldUp = state == 'D' ? ran == 0 : ran < ENOUGH * elapsed;
      boolean hasWork = state == 'R' || state == 'D' || state == 'T';
      if (waits && hasWork && heldUp) {
        return Duration.ofNanos(elapsed);
      }
      waits = hasWork;
      sinceNanos = nowNanos;
      cpuAtStartNanos = cpuNanos;
      return Duration.ZERO;
    }
  }
}
