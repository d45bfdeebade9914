package io.lockstep.bench.compare;

import io.lockstep.bench.MeasurementOptions;
import picocli.CommandLine.Command;

/** The benchmarks that start their own clusters. */
@Command(
    name = "lockstep-bench",
    subcommands = {
      CompareCommand.class,
      GrpcCommand.class,
      LibrariesCommand.class,
      OverheadCommand.class,
      GrowthCommand.class
    })
public final class BenchCommand {
  private BenchCommand() {}

  public static void main(String[] arguments) {
    MeasurementOptions.main(new BenchCommand(), arguments);
  }
}
