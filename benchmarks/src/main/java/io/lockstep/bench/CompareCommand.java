package io.lockstep.bench;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.lockstep.bench.client.ClusterClient;
import io.lockstep.bench.cluster.RunningCluster;
import io.lockstep.bench.compare.Effort;
import io.lockstep.bench.compare.Work;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Compares Lockstep with etcd and ZooKeeper. */
@Command(
    name = "compare",
    mixinStandardHelpOptions = true,
    description =
        "Gives clusters of Lockstep, etcd and ZooKeeper the same work in short turns, prints a"
            + " table, and writes a plot.")
final class CompareCommand implements Callable<Integer> {
  @Mixin private ClusterOptions options = new ClusterOptions();
  @Mixin private OtherProducts others = new OtherProducts();
  @Mixin private TurnOptions turns = new TurnOptions();

  @Option(names = "--quick", description = "only some rows, with fewer turns and keys")
  private boolean quick;

  @Option(
      names = "--keys",
      converter = Positive.class,
      description = "at a restart, at least 1000 (default: 1000000)")
  private @Nullable Integer keys;

  @Option(
      names = "--leases",
      converter = Positive.class,
      description = "that expire at once (default: 100000)")
  private @Nullable Integer leases;

  @Option(
      names = "--only",
      split = ",",
      paramLabel = "ROW",
      description = "the rows to measure: ${COMPLETION-CANDIDATES} (default: all)")
  private @Nullable List<Work> only;

  @Option(
      names = "--tls",
      description =
          "only the Java rows, with TLS and client certificates, on Lockstep and ZooKeeper."
              + " Lockstep also enforces permissions")
  private boolean tls;

  @Spec private @Nullable CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    if (tls) {
      return compareWithTls(requireNonNullElse(only, Work.JAVA));
    }
    List<Work> rows = requireNonNullElse(only, quick ? Work.MAIN : List.of(Work.values()));
    return options.compare(others.chosen(options), rows, effort());
  }

  private int compareWithTls(List<Work> rows) throws IOException {
    if (!Work.JAVA.containsAll(rows)) {
      throw new ParameterException(
          requireNonNull(spec).commandLine(),
          "with --tls, choose only among the rows " + Work.JAVA);
    }
    Path certificates = Files.createTempDirectory(options.data(), "certificates");
    try {
      options.useTls(certificates);
      return options.compare(others.chosen(options), rows, effort());
    } finally {
      RunningCluster.delete(certificates);
    }
  }

  Effort effort() {
    Effort preset = turns.applyTo(quick ? Effort.QUICK : Effort.FULL);
    return new Effort(
        options.warmupOr(preset.warmup()),
        preset.turns(),
        preset.seconds(),
        preset.rounds(),
        Math.max(ClusterClient.KEYS, requireNonNullElse(keys, preset.keys())),
        requireNonNullElse(leases, preset.leases()));
  }
}
