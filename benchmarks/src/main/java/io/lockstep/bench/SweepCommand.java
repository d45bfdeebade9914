package io.lockstep.bench;

import io.lockstep.bench.compare.Effort;
import io.lockstep.bench.sweep.Row;
import io.lockstep.bench.sweep.Setup;
import io.lockstep.bench.sweep.Side;
import io.lockstep.bench.sweep.Sizes;
import io.lockstep.bench.sweep.Sweep;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures many kinds of work, each beside one peer. */
@Command(
    name = "sweep",
    mixinStandardHelpOptions = true,
    description =
        "Measures libraries, commands, large requests, backups and restarts, each beside its peer"
            + " and with sizes from a seed. The warm-up is 15 s by default.")
final class SweepCommand implements Callable<Integer> {
  @Mixin private ClusterOptions options = new ClusterOptions();
  @Mixin private TurnOptions turns = new TurnOptions();

  @Option(
      names = "--etcd",
      description = "the program, with etcdctl and etcdutl beside it (default: etcd)")
  private String etcd = "etcd";

  @Option(
      names = "--baseline",
      paramLabel = "DIR",
      description = "another checkout, whose server, commands and libraries take turns with these")
  private @Nullable Path baseline;

  @Option(names = "--seed", description = "of the sizes (default: a random one)")
  private long seed = ThreadLocalRandom.current().nextInt(1_000_000);

  @Option(
      names = "--shrink",
      converter = Positive.class,
      paramLabel = "N",
      description = "divides the sizes by N, to try the rows quickly (default: 1)")
  private int shrink = 1;

  @Option(
      names = "--only",
      split = ",",
      paramLabel = "ROW",
      description = "the rows to measure: ${COMPLETION-CANDIDATES} (default: all)")
  private @Nullable List<Row> only;

  @Override
  public Integer call() throws IOException {
    options.beginWith(List.of(nodes -> options.etcd(etcd, nodes), options::zookeeper));
    options.print("Seed: " + seed);
    List<Side> checkouts = new ArrayList<>();
    checkouts.add(Side.lockstep(options.home(), options::lockstep));
    Path otherHome = baseline;
    if (otherHome != null) {
      options.prepare(otherHome);
      checkouts.add(Side.baseline(otherHome, nodes -> options.baseline(otherHome, nodes)));
    }
    Setup setup =
        new Setup(
            checkouts,
            Side.peer(Path.of(etcd), nodes -> options.etcd(etcd, nodes)),
            Side.peer(ClusterOptions.OWN_CHECKOUT, options::zookeeper),
            new Sizes(seed, shrink),
            turns.applyTo(
                Effort.ofTurns(options.warmupOr(Effort.QUICK.warmup()), Effort.FULL.turns())),
            options.python(),
            ClusterOptions.OWN_CHECKOUT.toAbsolutePath(),
            options.data().toAbsolutePath());
    return new Sweep(setup, options::print)
        .run(only == null ? EnumSet.allOf(Row.class) : EnumSet.copyOf(only));
  }
}
