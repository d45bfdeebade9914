package io.lockstep.bench;

import io.lockstep.bench.cluster.Cluster;
import io.lockstep.bench.cluster.LockstepCluster;
import io.lockstep.bench.cluster.LockstepZookeeperCluster;
import io.lockstep.bench.regions.Operation;
import io.lockstep.bench.regions.Regions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Compares the round trips between members that the operations of each product wait for. */
@Command(
    name = "regions",
    mixinStandardHelpOptions = true,
    description =
        "Delays the links between the three members of Lockstep, etcd and ZooKeeper, and prints the"
            + " round trips that each operation takes. It needs no warm-up.")
final class RegionsCommand implements Callable<Integer> {
  /** Lockstep's timing {@code wan} is made for round trips up to this length. */
  private static final int ROUND_TRIP_MILLIS_MAX = 300;

  @Spec private @Nullable CommandSpec spec;
  @Mixin private ClusterOptions options = new ClusterOptions();
  @Mixin private OtherProducts others = new OtherProducts();

  @Option(
      names = "--round-trip",
      converter = Positive.class,
      paramLabel = "MS",
      description = "between two members, at most " + ROUND_TRIP_MILLIS_MAX + " (default: 100)")
  private int roundTripMillis = 100;

  @Option(
      names = "--hand-overs",
      converter = Positive.class,
      description = "in each measurement of a lock (default: 12)")
  private int handOvers = 12;

  @Option(
      names = "--only",
      split = ",",
      paramLabel = "ROW",
      description = "the rows to measure: ${COMPLETION-CANDIDATES} (default: all)")
  private @Nullable List<Operation> only;

  @Override
  public Integer call() throws IOException {
    if (roundTripMillis > ROUND_TRIP_MILLIS_MAX) {
      throw new ParameterException(
          Objects.requireNonNull(spec).commandLine(),
          "--round-trip is too long for the election timeouts: give at most "
              + ROUND_TRIP_MILLIS_MAX);
    }
    List<Cluster> clusters = new ArrayList<>();
    for (Cluster cluster : options.beginWith(others.chosen(options)).apply(Cluster.NODES)) {
      clusters.add(cluster);
      if (cluster instanceof LockstepZookeeperCluster(LockstepCluster nodes, int port, _)) {
        clusters.add(new LockstepZookeeperCluster(nodes, port, true));
      }
    }
    return new Regions(
            Duration.ofMillis(roundTripMillis), handOvers, options.data(), options::print)
        .run(clusters, Objects.requireNonNullElse(only, List.of(Operation.values())));
  }
}
