package io.lockstep.cli.run;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ShellCommand;
import io.lockstep.client.Election;
import io.lockstep.client.Grant;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code lockstep elect}. */
@Command(
    customSynopsis = "lockstep elect NAME [OPTIONS] -- COMMAND...",
    description = {"Wait to be elected, and run a command as the leader.", RunCommand.STOPPING},
    footer = "Example: lockstep elect scheduler --value http://10.0.0.7:80 -- ./scheduler")
public final class ElectCommand extends RunCommand<Grant> {

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      description = "How long to wait to be elected (default: no limit).")
  Duration wait = ChronoUnit.CENTURIES.getDuration();

  @Option(
      names = "--value",
      paramLabel = "TEXT",
      description = "The value to publish as the leader, such as an address.")
  String value = "";

  @Option(
      names = "--check",
      paramLabel = "COMMAND",
      description =
          "A shell command that exits with 0 while the leader is healthy. After repeated failures,"
              + " lockstep stops the leader's command, resigns, and exits with 76.")
  @Nullable String check;

  @Option(
      names = "--check-interval",
      paramLabel = "DURATION",
      description = "The pause before each check (default 10s).")
  Duration checkInterval = Duration.ofSeconds(10);

  @Option(
      names = "--check-timeout",
      paramLabel = "DURATION",
      description = "The time after which a check is killed and has failed (default 5s).")
  Duration checkTimeout = Duration.ofSeconds(5);

  @Option(
      names = "--check-failures",
      paramLabel = "COUNT",
      description = "The number of failures in a row that stops the command (default 3).")
  int checkFailures = 3;

  @Override
  void validate() {
    super.validate();
    boolean isTuned =
        arguments().subList(0, arguments().indexOf("--")).stream()
            .anyMatch(word -> word.startsWith("--check-"));
    if (check == null ? isTuned : check.isBlank()) {
      throw CommandException.usage("the check has no command: give one with --check");
    }
    if (checkFailures < 1 || checkInterval.isZero() || checkTimeout.isZero()) {
      throw CommandException.usage(
          "--check-interval, --check-timeout and --check-failures must be above 0");
    }
  }

  @Override
  Watchdog watchdog(Grant grant) {
    if (check == null) {
      return Watchdog.NONE;
    }
    Map<String, @Nullable String> variables = new HashMap<>();
    variables.put("LOCKSTEP_LOCK_NAME", name);
    variables.put("LOCKSTEP_LOCK_TOKEN", Long.toString(grant.token()));
    variables.put("LOCKSTEP_LAUNCHER", null);
    return new HealthCheck(
        ShellCommand.of(check, variables), checkInterval, checkTimeout, checkFailures, output());
  }

  @Override
  String subject() {
    return "the leadership of '" + name + "'";
  }

  @Override
  boolean keepsDaemons() {
    return true;
  }

  @Override
  Duration waitMax() {
    return wait;
  }

  @Override
  Grant acquire(Duration time) throws InterruptedException {
    Election election = lockstep().election(name).value(value).ttl(ttl);
    return outerGrants().addTo(election, Election::whileHolding).campaign(time);
  }
}
