package io.lockstep.cli.run;

import io.lockstep.cli.common.CommandException;
import io.lockstep.client.Grant;
import io.lockstep.client.LockBuilder;
import io.lockstep.client.Schedule;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code lockstep lock}. */
@Command(
    customSynopsis = "lockstep lock NAME [OPTIONS] -- COMMAND...",
    description = {
      "Run a command while holding a lock.",
      RunCommand.STOPPING,
      ScheduleOptions.VARIABLE
    },
    footer = "Example: lockstep lock backup --wait 30s -- ./backup.sh --full")
public final class LockCommand extends RunCommand<Grant> {

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      description = "How long to wait for the lock (default 0s).")
  Duration wait = Duration.ZERO;

  @Option(names = "--shared", description = "Share the lock with other holders that give --shared.")
  boolean shared;

  @Option(
      names = "--job",
      description =
          "Track the lock as a job, so that 'lockstep jobs' lists each job run. --cron implies"
              + " this option.")
  boolean job;

  @Option(
      names = "--every",
      paramLabel = "DURATION",
      description =
          "Like --job, but also report the job as late if it does not succeed in a whole period"
              + " of this length.")
  @Nullable Duration every;

  @Mixin final ScheduleOptions scheduleOptions = new ScheduleOptions();

  @Mixin final MaxHoldOption maxHold = new MaxHoldOption();

  @Option(names = "--fail-on-deadlock", description = FAIL_ON_DEADLOCK)
  boolean failOnDeadlock;

  @Override
  String subject() {
    return "the lock '" + name + "'";
  }

  @Override
  @Nullable StatedJob job() {
    return job || every != null || scheduleOptions.cron != null
        ? new StatedJob(true, scheduleOptions, every, null)
        : null;
  }

  @Override
  void validate() {
    super.validate();
    if (scheduleOptions.schedule() != null && every != null) {
      throw CommandException.usage("give either --cron or --every, not both");
    }
  }

  @Override
  Duration waitMax() {
    return wait;
  }

  @Override
  Grant acquire(Duration time) throws InterruptedException {
    Schedule schedule = scheduleOptions.schedule();
    LockBuilder lock = lockstep().lock(name).ttl(ttl);
    lock = shared ? lock.shared() : lock;
    lock = every != null ? lock.job(every) : job ? lock.job() : lock;
    lock = schedule != null ? lock.job(schedule) : lock;
    lock = maxHold.addTo(lock, LockBuilder::maxHold);
    lock = outerGrants().addTo(lock, LockBuilder::whileHolding);
    return (failOnDeadlock ? lock.failOnDeadlock() : lock).acquire(time);
  }

  @Override
  Watchdog watchdog(Grant grant) {
    return maxHold.start();
  }
}
