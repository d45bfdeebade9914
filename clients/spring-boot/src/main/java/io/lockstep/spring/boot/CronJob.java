package io.lockstep.spring.boot;

import io.lockstep.client.Schedule;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Optional;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.StringUtils;
import org.springframework.util.StringValueResolver;

/** The schedule of a {@code @Scheduled}, and the shortest time between two of its due times. */
record CronJob(Schedule schedule, Duration shortestGap) {
  /** For a daily job, these include a change to summer time. */
  private static final int DUE_TIMES = 400;

  /** The result is empty for a fixed rate, a fixed delay and a disabled expression. */
  static Optional<CronJob> of(Scheduled annotation, StringValueResolver resolver) {
    String cron = resolver.resolveStringValue(annotation.cron());
    if (cron == null || !CronExpression.isValidExpression(cron)) {
      return Optional.empty();
    }
    String name = resolver.resolveStringValue(annotation.zone());
    ZoneId zone =
        name == null || name.isBlank()
            ? ZoneId.systemDefault()
            : StringUtils.parseTimeZoneString(name).toZoneId();
    return Optional.of(
        new CronJob(Schedule.cron(cron, zone), shortestGap(CronExpression.parse(cron), zone)));
  }

  private static Duration shortestGap(CronExpression cron, ZoneId zone) {
    Duration shortest = Duration.ofDays(366);
    ZonedDateTime due = cron.next(ZonedDateTime.now(zone));
    for (int i = 0; i < DUE_TIMES && due != null; i++) {
      ZonedDateTime next = cron.next(due);
      if (next != null && Duration.between(due, next).compareTo(shortest) < 0) {
        shortest = Duration.between(due, next);
      }
      due = next;
    }
    return shortest;
  }
}
