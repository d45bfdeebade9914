package io.lockstep.bench.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.bench.cluster.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** Measures one wrapper at a time. Each method returns the text of a cell of the table. */
public final class JobCosts {
  private static final double MEBIBYTE = 1 << 20;
  private static final long SETTLE_MILLIS = 5_000;

  private final LongConsumer pause;
  private int jobs;
  private int failures;

  /** The argument waits for a number of milliseconds. */
  public JobCosts(LongConsumer pause) {
    this.pause = pause;
  }

  /** The jobs of {@link #atOnce} that did not run, or did not end with the status 0. */
  public int failures() {
    return failures;
  }

  private String newJob() {
    return "bench-" + ++jobs;
  }

  /** Call it after the first start, which fills the cache. */
  public String installed(Wrapper wrapper) throws IOException {
    String size = format("%.1f MiB", bytes(wrapper.installation()) / MEBIBYTE);
    Path cache = wrapper.cache();
    return cache == null
        ? size
        : size + format(", and a cache of %.0f MiB for each user", bytes(cache) / MEBIBYTE);
  }

  private static long bytes(Path fileOrFolder) throws IOException {
    try (Stream<Path> paths = Files.walk(fileOrFolder.toRealPath())) {
      return paths
          .filter(path -> Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS))
          .mapToLong(path -> path.toFile().length())
          .sum();
    }
  }

  /** The mean processor time of a whole run of {@code true}. A first run does not count. */
  public String start(Wrapper wrapper, int runs) throws IOException {
    runTrue(wrapper);
    double before = ProcessCosts.cpuSecondsOfEndedChildren();
    for (int run = 0; run < runs; run++) {
      runTrue(wrapper);
    }
    return format("%.3f s", (ProcessCosts.cpuSecondsOfEndedChildren() - before) / runs);
  }

  private void runTrue(Wrapper wrapper) throws IOException {
    Commands.run(wrapper.command(newJob(), "true").toArray(String[]::new));
  }

  /** The costs of a wrapper whose command sleeps. */
  public record Holding(String memory, String cpu) {}

  public Holding holding(Wrapper wrapper, int seconds) throws IOException {
    try (Holder holder = new Holder(wrapper, newJob())) {
      List<ProcessHandle> processes = holder.lastingProcesses(() -> pause.accept(SETTLE_MILLIS));
      long begin = System.nanoTime();
      double before = cpuSeconds(processes);
      pause.accept(seconds * 1_000L);
      double cores = (cpuSeconds(processes) - before) / ((System.nanoTime() - begin) / 1e9);
      long bytes = 0;
      for (ProcessHandle process : processes) {
        bytes += ProcessCosts.pssBytes(process);
      }
      holder.requireHolding();
      String count = processes.size() + (processes.size() == 1 ? " process" : " processes");
      return new Holding(
          format("%.1f MiB in %s", bytes / MEBIBYTE, count),
          format("%.1f %% of a core", 100 * cores));
    }
  }

  private static double cpuSeconds(List<ProcessHandle> processes) throws IOException {
    double sum = 0;
    for (ProcessHandle process : processes) {
      sum += ProcessCosts.cpuSeconds(process);
    }
    return sum;
  }

  /** Starts different jobs at the same moment. Each command prints the time at which it begins. */
  public String atOnce(Wrapper wrapper, int count) throws IOException {
    List<Process> started = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      // A shell holds each job back, because the first jobs would delay the start of the others.
      List<String> words = new ArrayList<>(List.of("sh", "-c", "read -r _; exec \"$@\"", "sh"));
      words.addAll(wrapper.command(newJob(), "date", "+%s%3N"));
      started.add(new ProcessBuilder(words).redirectError(ProcessBuilder.Redirect.INHERIT).start());
    }
    long begin = System.currentTimeMillis();
    for (Process process : started) {
      process.getOutputStream().close();
    }
    int ran = 0;
    long last = begin;
    for (Process process : started) {
      String time = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
      if (process.onExit().join().exitValue() == 0 && !time.isEmpty()) {
        ran++;
        last = Math.max(last, Long.parseLong(time));
      }
    }
    failures += count - ran;
    return ran == count
        ? format("all have begun after %.1f s", (last - begin) / 1e3)
        : format("only %d ran, within %.1f s", ran, (last - begin) / 1e3);
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path.
  private static String format(String format, Object... values) {
    return String.format(Locale.ROOT, format, values);
  }
}
