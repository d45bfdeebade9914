package io.lockstep.bench;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * The benchmark program. Each subcommand but {@code remote} starts its own clusters on this
 * machine.
 */
@Command(
    name = "lockstep-bench",
    mixinStandardHelpOptions = true,
    description =
        "Measures clusters with their default durable settings. Nodes and clients share this"
            + " machine, except with `remote`. `lockstep-bench COMMAND --help` lists the options of"
            + " a command.",
    subcommands = {
      CompareCommand.class,
      SweepCommand.class,
      RemoteCommand.class,
      RegionsCommand.class,
      FleetCommand.class,
      GrpcCommand.class,
      JobsCommand.class,
      ExpiryCommand.class,
      IdsCommand.class,
      JoinCommand.class,
      ShardsCommand.class,
      OverheadCommand.class,
      GrowthCommand.class
    })
public final class BenchCommand implements Runnable {
  @Spec private @Nullable CommandSpec spec;

  private BenchCommand() {}

  public static void main(String[] arguments) {
    // The nodes must also end when this process is interrupted.
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() ->
                ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
    System.exit(commandLine().execute(arguments));
  }

  static CommandLine commandLine() {
    return new CommandLine(new BenchCommand()).setCaseInsensitiveEnumValuesAllowed(true);
  }

  @Override
  public void run() {
    CommandLine line = Objects.requireNonNull(spec).commandLine();
    line.usage(line.getOut());
  }
}
