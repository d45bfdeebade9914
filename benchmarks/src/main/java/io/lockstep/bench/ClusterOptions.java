package io.lockstep.bench;

import com.sun.management.OperatingSystemMXBean;
import io.lockstep.bench.cluster.Certificates;
import io.lockstep.bench.cluster.Cluster;
import io.lockstep.bench.cluster.EtcdCluster;
import io.lockstep.bench.cluster.LockstepCluster;
import io.lockstep.bench.cluster.LockstepZookeeperCluster;
import io.lockstep.bench.cluster.ZookeeperCluster;
import io.lockstep.bench.compare.Comparison;
import io.lockstep.bench.compare.Effort;
import io.lockstep.bench.compare.PythonLibraries;
import io.lockstep.bench.compare.Work;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options and the output of the commands that start clusters. */
final class ClusterOptions {
  /** The launcher sets the property. */
  static final Path OWN_CHECKOUT = Path.of(System.getProperty("lockstep.home", ""));

  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec spec;

  @Option(names = "--home", description = "the checkout of Lockstep to measure (default: this one)")
  private Path home = OWN_CHECKOUT;

  @Option(
      names = "--no-prepare",
      description = "do not run `lockstep prepare` first, which builds and trains the class cache")
  private boolean noPrepare;

  @Option(
      names = "--base-port",
      description = "the first of the 230 ports that the nodes use (default: 9500)")
  private int basePort = 9_500;

  @Option(
      names = "--data",
      description = "a folder on the disk to measure (default: benchmarks/target)")
  private @Nullable Path data;

  @Option(
      names = "--warmup",
      description = "seconds of load for a new cluster before it is measured (default: 30)")
  private @Nullable Integer warmup;

  @Option(
      names = "--python",
      description = "the program for the Python rows (default: a python3 that has kazoo)")
  private @Nullable String python;

  private @Nullable Certificates tls;

  Path home() {
    return home;
  }

  int warmup() {
    return warmupOr(Effort.FULL.warmup());
  }

  int warmupOr(int seconds) {
    return Math.max(1, Objects.requireNonNullElse(warmup, seconds));
  }

  LockstepCluster lockstep(int nodes) {
    return withChosenTls(LockstepCluster.of(home, basePort, nodes));
  }

  /** Three nodes with TLS, which can run beside those without. */
  LockstepCluster lockstepWithTls(Path certificates) throws IOException {
    return LockstepCluster.of(home, basePort + 50, Cluster.NODES)
        .withTls(Certificates.create(home, certificates));
  }

  LockstepZookeeperCluster lockstepForZookeeperClients(int nodes) {
    return new LockstepZookeeperCluster(
        LockstepCluster.of(home, basePort + 20, nodes), basePort + 40, false);
  }

  LockstepCluster baseline(Path otherHome, int nodes) {
    return withChosenTls(LockstepCluster.baseline(otherHome, basePort + 70, nodes));
  }

  EtcdCluster etcd(String program, int nodes) {
    return new EtcdCluster(program, basePort + 100, nodes);
  }

  ZookeeperCluster zookeeper(int nodes) {
    ZookeeperCluster plain = new ZookeeperCluster(basePort + 200, nodes);
    return tls == null ? plain : plain.withTls(tls);
  }

  /** From now on, the clusters of Lockstep, of the baseline and of ZooKeeper have TLS. */
  void useTls(Path emptyFolder) throws IOException {
    tls = Certificates.create(home, emptyFolder);
  }

  boolean usesTls() {
    return tls != null;
  }

  private LockstepCluster withChosenTls(LockstepCluster plain) {
    return tls == null ? plain : plain.withTls(tls);
  }

  /** Prepares Lockstep, and prints the machine and Lockstep's version. */
  void begin() throws IOException {
    printMachine();
    prepare(home);
    print("Lockstep: " + lockstep(1).version());
  }

  /** Builds a checkout and trains its class cache, unless the user has declined that. */
  void prepare(Path checkout) throws IOException {
    if (noPrepare) {
      return;
    }
    String launcher = checkout.resolve("bin").resolve("lockstep").toString();
    if (new ProcessBuilder(launcher, "prepare").inheritIO().start().onExit().join().exitValue()
        != 0) {
      throw new IOException(launcher + " prepare failed");
    }
  }

  /** Compares Lockstep with those of the other products that can start. Returns the exit status. */
  int compare(List<IntFunction<Cluster>> others, List<Work> rows, Effort effort)
      throws IOException {
    return new Comparison(beginWith(others), rows, python(rows), effort, data(), this::print).run();
  }

  /**
   * Like {@link #begin}, but also prints the versions of the other products. The result gives a
   * cluster with this many nodes of Lockstep, and one of each other product that can start.
   */
  IntFunction<List<Cluster>> beginWith(List<IntFunction<Cluster>> others) throws IOException {
    begin();
    List<IntFunction<Cluster>> products = new ArrayList<>();
    products.add(this::lockstep);
    others.stream().filter(other -> canStart(other.apply(1))).forEach(products::add);
    return nodes -> products.stream().map(product -> product.apply(nodes)).toList();
  }

  private PythonLibraries python(List<Work> rows) {
    return rows.stream().anyMatch(Work.PYTHON::contains) ? python() : PythonLibraries.NONE;
  }

  PythonLibraries python() {
    return PythonLibraries.find(
        python == null ? PythonLibraries.USUAL_PROGRAMS : List.of(python),
        OWN_CHECKOUT.resolve("benchmarks/src/main/python/libraries.py"),
        home,
        this::print);
  }

  boolean canStart(Cluster cluster) {
    try {
      String version = cluster.version();
      print(cluster.product() + ": " + version);
      if (cluster instanceof EtcdCluster && EtcdCluster.isOlderThan35(version)) {
        print("Warning: this etcd is older than 3.5. Name a newer program with --etcd.");
      }
      return true;
    } catch (IOException missing) {
      print(cluster.product() + " is left out, because it cannot start: " + missing.getMessage());
      return false;
    }
  }

  /** The folder for the data of the nodes and for results. */
  Path data() throws IOException {
    return Files.createDirectories(
        Objects.requireNonNullElse(data, OWN_CHECKOUT.resolve("benchmarks").resolve("target")));
  }

  /** Prints a line at once. */
  void print(String line) {
    PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
    out.println(line);
    out.flush();
  }

  private void printMachine() throws IOException {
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
