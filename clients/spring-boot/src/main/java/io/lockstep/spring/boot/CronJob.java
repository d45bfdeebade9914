package io.lockstep.spring.boot;

import io.lockstep.client.Schedule;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.StringUtils;
import org.springframework.util.StringValueResolver;
import org.springframework.util.function.SingletonSupplier;

/** The cron expression of a {@code @Scheduled}. */
final class CronJob {
  /** For a daily job, these include a change to summer time. */
  private static final int DUE_TIMES = 400;

  private final String expression;
  private final SingletonSupplier<ZoneId> zone;
  private final SingletonSupplier<Duration> shortestGap;

  private CronJob(String expression, SingletonSupplier<ZoneId> zone) {
    this.expression = expression;
    this.zone = zone;
    this.shortestGap =
        SingletonSupplier.of(() -> shortestGap(CronExpression.parse(expression), zone.obtain()));
  }

  /**
   * The result is empty for a fixed rate, a fixed delay and a disabled expression.
   *
   * @param zoneOfScheduler takes the qualifier of a scheduler, which exists only at the first run
   */
  static Optional<CronJob> of(
      Scheduled annotation,
      StringValueResolver resolver,
      Function<String, ZoneId> zoneOfScheduler) {
    String cron = resolver.resolveStringValue(annotation.cron());
    if (cron == null || !CronExpression.isValidExpression(cron)) {
      return Optional.empty();
    }
    String name = resolver.resolveStringValue(annotation.zone());
    // Before Spring 6.1, the annotation lacks this attribute.
    String qualifier = Objects.toString(AnnotationUtils.getValue(annotation, "scheduler"), "");
    String scheduler = Objects.requireNonNullElse(resolver.resolveStringValue(qualifier), "");
    SingletonSupplier<ZoneId> zone =
        name == null || name.isBlank()
            ? SingletonSupplier.of(() -> zoneOfScheduler.apply(scheduler))
            : SingletonSupplier.of(StringUtils.parseTimeZoneString(name).toZoneId());
    return Optional.of(new CronJob(cron, zone));
  }

  String expression() {
    return expression;
  }

  Schedule schedule() {
    return Schedule.cron(expression, zone.obtain());
  }

  /** The shortest time between two due times. */
  Duration shortestGap() {
    return shortestGap.obtain();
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
