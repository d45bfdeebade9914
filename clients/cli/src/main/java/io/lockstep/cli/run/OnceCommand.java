package io.lockstep.cli.run;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Failures;
import io.lockstep.client.Claim;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Once;
import io.lockstep.client.Schedule;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code lockstep once}. */
@Command(
    customSynopsis =
        "lockstep once NAME (--cron EXPR | --every DURATION | --period TEXT) [OPTIONS] --"
            + " COMMAND...",
    description = {
      "Run a command on one host, unless it has already succeeded in the present period.",
      "With --cron, the period is the latest due time on the cluster's clock.",
      "The command does not start while the job run of an earlier period is still going."
          + " Only a job run with --period or with an earlier --due can overlap with other"
          + " job runs.",
      "The period is completed only if the command exits with 0 and lockstep has received no"
          + " signal. In a completed period the command does not run, and the exit status is 0.",
      RunCommand.STOPPING,
      ScheduleOptions.VARIABLE
    },
    footer = {
      "Examples:",
      "  lockstep once report --cron '0 3 * * 1-5' --zone Europe/Berlin -- ./report.sh",
      "  lockstep once cleanup --every 1h -- ./cleanup.sh"
    })
public final class OnceCommand extends RunCommand<Claim> {
  @Mixin final ScheduleOptions scheduleOptions = new ScheduleOptions();

  @Option(
      names = "--every",
      paramLabel = "DURATION",
      description =
          "The length of a period. Periods count from 1970 on the cluster's clock, so periods"
              + " of 24h begin at midnight UTC. With --period, this option only states how often"
              + " the job is due.")
  @Nullable Duration every;

  @Option(
      names = "--period",
      paramLabel = "TEXT",
      description = "The name of the period, such as a date.")
  @Nullable String period;

  @Mixin final MaxHoldOption maxHold = new MaxHoldOption();

  @Override
  String subject() {
    return "the job '" + name + "'";
  }

  @Override
  String remedyIfBusy() {
    return "another run goes on; try again later to take over if it fails";
  }

  @Override
  void validate() {
    super.validate();
    boolean scheduled = scheduleOptions.schedule() != null;
    if (scheduled && (every != null || period != null)) {
      throw CommandException.usage("--cron selects the period: omit --every and --period");
    } else if (!scheduled && every == null && period == null) {
      throw CommandException.usage(
          "give --cron and --zone, or --every, as in --every 24h, or --period");
    }
  }

  @Override
  StatedJob job() {
    return new StatedJob(false, scheduleOptions, every, period);
  }

  @Override
  Duration waitMax() {
    return Duration.ZERO;
  }

  @Override
  Claim acquire(Duration time) {
    return maxHold.addTo(once().ttl(ttl), Once::maxHold).claim();
  }

  private Once once() {
    Schedule schedule = scheduleOptions.schedule();
    if (schedule != null) {
      return lockstep().once(name, schedule);
    } else if (period == null) {
      return lockstep().once(name, Objects.requireNonNull(every));
    }
    Once named = lockstep().once(name, period);
    return every == null ? named : named.every(every);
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
