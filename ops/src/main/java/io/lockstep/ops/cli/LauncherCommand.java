package io.lockstep.ops.cli;

import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * A command that needs the script bin/lockstep or the runnable jar. It is declared here only for
 * the help text.
 */
public abstract sealed class LauncherCommand implements Callable<Integer> {
  @Spec private @Nullable CommandSpec spec;

  @Override
  public Integer call() {
    CommandSpec called = Objects.requireNonNull(spec);
    throw new ParameterException(
        called.commandLine(), "'" + called.name() + "' is a command of the script bin/lockstep");
  }

  /** {@code lockstep up}. */
  @Command(
      name = "up",
      mixinStandardHelpOptions = true,
      description = "Starts three nodes on this machine, to try Lockstep out.")
  public static final class Up extends LauncherCommand {}

  /** {@code lockstep prepare}. */
  @Command(
      name = "prepare",
      mixinStandardHelpOptions = true,
      description =
          "Creates the class cache, so that a node starts fast and soon reaches its full speed."
              + " Runs three temporary nodes under load for half a minute.")
  public static final class Prepare extends LauncherCommand {
    @Option(
        names = "--quick",
        description = "Skips the load phase. A node then takes longer to reach its full speed.")
    boolean quick;
  }
}
