package io.lockstep.cli.common;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A command of the command line. Picocli sets its options before it runs. */
public abstract class BaseCommand {
  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      order = 1000,
      description = "Print the help of the command.")
  boolean help;

  private @Nullable Invocation invocation;
  private @Nullable Output output;
  private List<String> arguments = List.of();

  /** Does the work of the command and returns its exit status. */
  protected abstract int run() throws IOException, InterruptedException;

  /** Runs the command, writes its remaining output and frees its resources. */
  public final int execute(Invocation invocation, List<String> arguments)
      throws IOException, InterruptedException {
    this.invocation = invocation;
    this.arguments = arguments;
    this.output = new Output(invocation, wantsJson());
    try {
      return run();
    } finally {
      try {
        output().flush();
      } finally {
        disconnect();
      }
    }
  }

  protected final Invocation invocation() {
    return Objects.requireNonNull(invocation);
  }

  protected final Output output() {
    return Objects.requireNonNull(output);
  }

  /** The arguments after the name of the command, as the user gave them. */
  protected final List<String> arguments() {
    return arguments;
  }

  boolean wantsJson() {
    return false;
  }

  void disconnect() {}
}
