package io.lockstep.bench.compare;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options and the output of the commands that start clusters. */
final class ClusterOptions {
  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec spec;

  @Option(names = "--home", required = true, hidden = true, description = "Lockstep's checkout")
  Path home = Path.of("");

  @Option(
      names = "--data",
      description = "a folder on the disk to measure (default: benchmarks/target)")
  private @Nullable Path data;

  @Option(
      names = "--warmup",
      defaultValue = "30",
      description = "seconds of load for a new cluster before it is measured (default: 30)")
  int warmup = 30;

  /** The folder for the data of the nodes and for results. */
  Path data() throws IOException {
    return Files.createDirectories(
        Objects.requireNonNullElse(data, home.resolve("benchmarks").resolve("target")));
  }

  /** Prints a line at once. */
  void print(String line) {
    PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
    out.println(line);
    out.flush();
  }

  void printMachine() throws IOException {
    String processor =
        Files.readAllLines(Path.of("/proc/cpuinfo")).stream()
            .filter(line -> line.startsWith("model name"))
            .map(line -> line.substring(line.indexOf(':') + 1).strip())
            .findFirst()
            .orElse(System.getProperty("os.arch"));
    long memory =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
    print(
        String.format(
            Locale.ROOT,
            "Machine: %s, %d cores, %.0f GiB, Linux %s, Java %s",
            processor,
            Runtime.getRuntime().availableProcessors(),
            memory / (double) (1 << 30),
            System.getProperty("os.version"),
            System.getProperty("java.version")));
  }
}
