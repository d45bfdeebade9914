package io.lockstep.cli.run;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Output;
import io.lockstep.cli.common.ShellCommand;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of a {@link HealthCheck}. */
public final class CheckOptions {
  @Option(
      names = "--check",
      paramLabel = "COMMAND",
      description = "A shell command that exits with 0 while the service is healthy.")
  @Nullable String command;

  @Option(
      names = "--check-interval",
      paramLabel = "DURATION",
      description = "The pause between two checks (default 10s).")
  Duration interval = Duration.ofSeconds(10);

  @Option(
      names = "--check-timeout",
      paramLabel = "DURATION",
      description = "The time after which a check is killed and has failed (default 5s).")
  Duration timeout = Duration.ofSeconds(5);

  @Option(
      names = "--check-failures",
      paramLabel = "COUNT",
      description = "The number of failures in a row that makes the service unhealthy (default 3).")
  int failuresMax = 3;

  /** Checks the options, given all arguments of the command. */
  public void validate(List<String> arguments) {
    boolean isTuned =
        arguments.stream()
            .takeWhile(word -> !word.equals("--"))
            .anyMatch(word -> word.startsWith("--check-"));
    if (command == null ? isTuned : command.isBlank()) {
      throw CommandException.usage("the check has no command: give one with --check");
    }
    if (failuresMax < 1 || interval.isZero() || timeout.isZero()) {
      throw CommandException.usage(
          "--check-interval, --check-timeout and --check-failures must be above 0");
    }
  }

  /** Returns null without {@code --check}. */
  public @Nullable HealthCheck create(Map<String, @Nullable String> variables, Output output) {
    return command == null
        ? null
        : new HealthCheck(
            ShellCommand.of(command, variables), interval, timeout, failuresMax, output);
  }
}
