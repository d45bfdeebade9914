package io.lockstep.bench;

import io.lockstep.bench.compare.Effort;
import io.lockstep.bench.compare.Work;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures how much a mass expiry of leases delays other requests. */
@Command(
    name = "expiry",
    mixinStandardHelpOptions = true,
    description = "Measures other requests while many leases with a key each expire at once.")
final class ExpiryCommand implements Callable<Integer> {
  @Mixin private ClusterOptions options = new ClusterOptions();

  @Option(
      names = "--leases",
      converter = Positive.class,
      description = "that expire at once (default: 100000)")
  private int leases = Effort.FULL.leases();

  @Option(
      names = "--rounds",
      converter = Positive.class,
      description = "on the same cluster (default: 2)")
  private int rounds = Effort.FULL.rounds();

  @Override
  public Integer call() throws IOException {
    Effort effort = new Effort(options.warmup(), 1, 1, rounds, Effort.FULL.keys(), leases);
    return options.compare(List.of(), List.of(Work.EXPIRY), effort);
  }
}
