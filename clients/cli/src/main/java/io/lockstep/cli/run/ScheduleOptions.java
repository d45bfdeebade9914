package io.lockstep.cli.run;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Durations;
import io.lockstep.client.Schedule;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that give a job its schedule. */
final class ScheduleOptions {
  static final String VARIABLE =
      "With --cron, the environment variable LOCKSTEP_DUE has the due time, such as"
          + " 2027-03-29T03:00:00+02:00. Without --cron, the command does not inherit that"
          + " variable from a job that started it.";

  @Option(
      names = "--cron",
      paramLabel = "EXPR",
      description =
          "The times at which the job is due: five fields as in a crontab, Spring's six, or a"
              + " name such as @daily. Lockstep does not start the job, so you still need a"
              + " scheduler such as cron.")
  @Nullable String cron;

  @Option(
      names = "--zone",
      paramLabel = "ZONE",
      description = "The time zone of --cron, such as Europe/Berlin or UTC. It has no default.")
  @Nullable String zone;

  @Option(
      names = "--grace",
      paramLabel = "DURATION",
      description =
          "The job counts as late if no job run begins within this time after a due time: 1s to"
              + " 7d (default 10m).")
  @Nullable Duration grace;

  @Option(
      names = "--due",
      paramLabel = "TIME",
      description =
          "Run the job now for an earlier due time that it has missed, such as"
              + " 2027-03-01T03:00. Without an offset, the time is in the zone of --zone.")
  @Nullable String due;

  /** Checks the options. Returns null without {@code --cron}. */
  @Nullable Schedule schedule() {
    if (cron == null) {
      if (zone != null || grace != null || due != null) {
        throw CommandException.usage(
            "--zone, --grace and --due need a schedule: add --cron, as in --cron '0 3 * * *'");
      }
      return null;
    }
    Schedule schedule = Schedule.cron(cron, zoneId());
    if (grace != null) {
      try {
        schedule = schedule.grace(grace);
      } catch (IllegalArgumentException e) {
        throw CommandException.usage("--grace is " + Durations.format(grace) + ": give 1s to 7d");
      }
    }
    return due == null ? schedule : schedule.due(due);
  }

  private ZoneId zoneId() {
    if (zone == null) {
      throw CommandException.usage(
          "--cron needs --zone: give the zone of your scheduler, as in --zone Europe/Berlin");
    }
    try {
      return ZoneId.of(zone);
    } catch (DateTimeException e) {
      throw CommandException.usage(
          "--zone '" + zone + "' is not a time zone: give a name such as Europe/Berlin or UTC");
    }
  }
}
