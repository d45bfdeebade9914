package io.lockstep.cli.run;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Failures;
import io.lockstep.client.Claim;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Once;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code lockstep once}. */
@Command(
    customSynopsis =
        "lockstep once NAME (--every DURATION | --period TEXT) [OPTIONS] -- COMMAND...",
    description = {
      "Run a command on one host, until it has succeeded once in a period.",
      "Only the exit status 0 completes the period, and not after a signal to lockstep. In a"
          + " completed period the command does not run, and the exit status is 0.",
      RunCommand.STOPPING
    },
    footer = "Example: lockstep once report --every 24h -- ./report.sh")
public final class OnceCommand extends RunCommand<Claim> {

  @Option(
      names = "--every",
      paramLabel = "DURATION",
      description =
          "The length of a period. Periods count from 1970 on the clock of this host, so those"
              + " of 24h begin at midnight UTC.")
  @Nullable Duration every;

  @Option(
      names = "--period",
      paramLabel = "TEXT",
      description = "The name of the period, such as a date, instead of --every.")
  @Nullable String period;

  @Mixin final MaxHoldOption maxHold = new MaxHoldOption();

  @Override
  String subject() {
    return "the job '" + name + "'";
  }

  @Override
  String remedyIfBusy() {
    return "another host runs it; try again later to take over if it fails";
  }

  @Override
  void validate() {
    super.validate();
    if ((every == null) == (period == null)) {
      throw CommandException.usage("give either --every, as in --every 24h, or --period");
    }
  }

  @Override
  Claim acquire() {
    Once once =
        every != null
            ? lockstep().once(name, every)
            : lockstep().once(name, Objects.requireNonNull(period));
    return maxHold.addTo(once.ttl(ttl), Once::maxHold).claim();
  }

  @Override
  void succeeded(Claim claim) {
    try {
      claim.complete();
    } catch (LockstepException e) {
      CommandException cause = Failures.of(e);
      throw new CommandException(
          cause.status(),
          "the command succeeded, but could not complete the period, so it may run again: "
              + cause.getMessage());
    }
  }

  @Override
  Watchdog watchdog(Claim grant) {
    return maxHold.start();
  }
}
