package io.lockstep.bench.compare;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.lockstep.bench.compare.OperationLoop.Plan;
import io.vertx.core.Future;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.function.IntUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares etcd's gRPC API on Lockstep and on etcd. */
@Command(
    name = "grpc",
    mixinStandardHelpOptions = true,
    description =
        "Starts three nodes of Lockstep and of etcd. Measures the processor time of a put and a"
            + " get over gRPC in alternating turns, and then runs `etcdctl check perf` on each.")
final class GrpcCommand implements Callable<Integer> {
  private static final int CLIENTS = 64;
  private static final Pattern VERDICT = Pattern.compile("(PASS|FAIL|Error).*");

  @Mixin private ClusterOptions options = new ClusterOptions();

  @Option(names = "--etcd", defaultValue = "etcd", description = "the program (default: etcd)")
  private String etcd = "etcd";

  @Option(
      names = "--etcdctl",
      defaultValue = "etcdctl",
      description = "the program (default: etcdctl)")
  private String etcdctl = "etcdctl";

  @Option(names = "--turns", defaultValue = "9", description = "of one second (default: 9)")
  private int turns = 9;

  @Option(
      names = "--loads",
      split = ",",
      arity = "0..1",
      description =
          "of `check perf`, a minute each: s, m, l, xl, or no value for none (default: m)")
  private List<String> loads = List.of("m");

  @Override
  public Integer call() throws IOException {
    options.printMachine();
    LockstepCluster lockstep = LockstepCluster.of(options.home, Cluster.NODES);
    EtcdCluster other = new EtcdCluster(etcd);
    options.print("Lockstep: " + lockstep.version() + "\netcd: " + other.version());
    options.print(Commands.run(etcdctl, "version").getFirst());
    try (RunningCluster first = RunningCluster.start(lockstep, options.data());
        RunningCluster second = RunningCluster.start(other, options.data())) {
      Product ours = Product.connect(first, lockstep::clientPort);
      Product theirs = Product.connect(second, EtcdCluster::clientPort);
      compare("put", EtcdGrpcClient::put, ours, theirs);
      ours.writeAllKeys();
      theirs.writeAllKeys();
      compare("get", EtcdGrpcClient::get, ours, theirs);
      for (String load : loads) {
        checkPerf(ours, load);
        checkPerf(theirs, load);
      }
    }
    return 0;
  }

  private void compare(
      String name,
      BiFunction<EtcdGrpcClient, Integer, Future<Void>> call,
      Product ours,
      Product theirs) {
    List<Workload> both = List.of(ours.workload(call), theirs.workload(call));
    both.forEach(workload -> workload.warmUp(options.warmup));
    Workload.alternate(both, turns, 1);
    Figure first = both.getFirst().figure();
    Figure second = both.getLast().figure();
    options.print(
        String.format(
            Locale.ROOT,
            "Processor time of all nodes for a %s, us%n  Lockstep: %s%n  etcd: %s%n  ratio: %.2f",
            name,
            first,
            second,
            first.value() / second.value()));
  }

  /** Prints the verdicts. A missed goal gives the exit status 1, so the status is no error here. */
  private void checkPerf(Product product, String load) throws IOException {
    String endpoints =
        product.ports(Cluster.NODES).stream()
            .map(port -> "127.0.0.1:" + port)
            .collect(joining(","));
    options.print(product.running().cluster.product() + ", etcdctl check perf --load=" + load);
    Process process =
        new ProcessBuilder(etcdctl, "--endpoints=" + endpoints, "check", "perf", "--load=" + load)
            .redirectErrorStream(true)
            .start();
    try (BufferedReader output = process.inputReader(UTF_8)) {
      // A verdict can share its line with the progress bar.
      output
          .lines()
          .map(VERDICT::matcher)
          .filter(Matcher::find)
          .forEach(verdict -> options.print("  " + verdict.group()));
    }
  }

  /** A cluster with a client. {@code port} gives the client port of each node. */
  private record Product(RunningCluster running, IntUnaryOperator port, EtcdGrpcClient client) {
    static Product connect(RunningCluster running, IntUnaryOperator port) {
      return new Product(
          running,
          port,
          running.await(() -> Future.succeededFuture(new EtcdGrpcClient(running.vertx))));
    }

    /** The ports of this many clients, which use the nodes in turn. */
    List<Integer> ports(int clients) {
      return IntStream.range(0, clients).mapToObj(i -> port.applyAsInt(i % Cluster.NODES)).toList();
    }

    /** A short measurement of puts may not have reached all keys that the gets read. */
    void writeAllKeys() {
      for (int written = 0; written < ClusterClient.KEYS; written += CLIENTS) {
        running.await(() -> Future.all(ports(CLIENTS).stream().map(client::put).toList()));
      }
    }

    Workload workload(BiFunction<EtcdGrpcClient, Integer, Future<Void>> call) {
      return Workload.of(
          seconds ->
              running.measure(
                  new Plan<>(ports(CLIENTS), node -> call.apply(client, node), 0, 0, seconds)),
          result -> new Figure(result.cpuMicros(), "per second: " + Figure.perSecond(result)),
          () -> {});
    }
  }
}
