package io.lockstep.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.lockstep.bench.cluster.Cluster;
import io.lockstep.bench.cluster.Commands;
import io.lockstep.bench.cluster.RunningCluster;
import io.lockstep.bench.compare.Effort;
import io.lockstep.bench.compare.Work;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares etcd's gRPC API on Lockstep and on etcd. */
@Command(
    name = "grpc",
    mixinStandardHelpOptions = true,
    description =
        "Compares puts and gets over JSON and gRPC on Lockstep and on etcd, and then runs"
            + " `etcdctl check perf` on each.")
final class GrpcCommand implements Callable<Integer> {
  private static final Pattern VERDICT = Pattern.compile("(PASS|FAIL|Error).*");

  @Mixin private ClusterOptions options = new ClusterOptions();

  @Option(names = "--etcd", defaultValue = "etcd", description = "the program (default: etcd)")
  private String etcd = "etcd";

  @Option(
      names = "--etcdctl",
      defaultValue = "etcdctl",
      description = "the program (default: etcdctl)")
  private String etcdctl = "etcdctl";

  @Option(names = "--turns", converter = Positive.class, description = "of one second (default: 9)")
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
    int status =
        options.compare(
            List.of(nodes -> options.etcd(etcd, nodes)),
            List.of(Work.PUT, Work.GET),
            Effort.ofTurns(options.warmup(), turns));
    if (!loads.isEmpty()) {
      options.print(Commands.run(etcdctl, "version").getFirst());
      checkPerf(options.lockstep(Cluster.NODES));
      checkPerf(options.etcd(etcd, Cluster.NODES));
    }
    return status;
  }

  private void checkPerf(Cluster cluster) throws IOException {
    try (RunningCluster running = RunningCluster.start(cluster, options.data())) {
      running.puts(0, options.warmup());
      for (String load : loads) {
        checkPerf(cluster, load);
      }
    }
  }

  /** Prints the verdicts. A missed goal gives the exit status 1, so the status is no error here. */
  private void checkPerf(Cluster cluster, String load) throws IOException {
    String endpoints =
        cluster.clientPorts().stream().map(port -> "127.0.0.1:" + port).collect(joining(","));
    options.print(cluster.product() + ", etcdctl check perf --load=" + load);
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
}
