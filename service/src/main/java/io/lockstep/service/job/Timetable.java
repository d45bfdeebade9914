package io.lockstep.service.job;

import io.lockstep.kv.command.JobSchedule;
import io.lockstep.raft.Invariant;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import org.jspecify.annotations.Nullable;

/**
 * The due times of a cron expression in a zone, in milliseconds since 1970. Immutable.
 *
 * <p>A local time that the clocks skip is due at the end of the gap, and one that comes twice is
 * due the first time. An expression that names each hour follows the clocks instead, so it is due
 * in each real hour.
 */
public final class Timetable {
  /** A start that comes at most this long before a due time belongs to it. */
  public static final long EARLY_MILLIS = 30_000;

  /** No zone has changed its offset by more. */
  private static final long SHIFT_SECONDS_MAX = 2 * 86_400;

  private static final LocalDateTime ANY_TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

  private final Cron cron;
  private final ZoneId zone;
  private final ZoneRules rules;

  private Timetable(Cron cron, ZoneId zone) {
    this.cron = cron;
    this.zone = zone;
    this.rules = zone.getRules();
  }

  /** Throws {@link InvalidScheduleException} unless the expression is valid and has due times. */
  public static Timetable of(String expression, ZoneId zone) {
    Cron cron = new Cron(expression);
    if (cron.nearest(ANY_TIME, 1) == null) {
      throw new InvalidScheduleException("is never due: check the days and the months");
    }
    return new Timetable(cron, zone);
  }

  /** Returns null if this node cannot read the schedule, as when its zone is newer than the JVM. */
  public static @Nullable Timetable of(JobSchedule schedule) {
    try {
      return of(schedule.cron(), ZoneId.of(schedule.zone()));
    } catch (InvalidScheduleException | DateTimeException e) {
      return null;
    }
  }

  /** The expression with one space between its fields. */
  public static String normalize(String expression) {
    return Cron.normalize(expression);
  }

  /** The due time to which a start belongs. At most a quarter of an interval counts as early. */
  public long dueAt(long startMillis) {
    long latest = latest(startMillis);
    long next = next(startMillis);
    return next - startMillis <= Math.min(EARLY_MILLIS, (next - latest) / 4) ? next : latest;
  }

  /** The first due time after {@code millis}. */
  public long next(long millis) {
    long second = Math.floorDiv(millis, 1_000) + 1;
    while (true) {
      Instant now = Instant.ofEpochSecond(second);
      ZoneOffset offset = rules.getOffset(now);
      LocalDateTime from = LocalDateTime.ofEpochSecond(second, 0, offset);
      ZoneOffsetTransition shift = latestShift(now);
      if (shift != null && !cron.namesEachHour()) {
        boolean endsGap = shift.isGap() && shift.toEpochSecond() == second;
        from =
            endsGap || from.isBefore(shift.getDateTimeBefore()) ? shift.getDateTimeBefore() : from;
      }
      long due = Math.max(second, nearest(from, 1).toEpochSecond(offset));
      ZoneOffsetTransition coming = rules.nextTransition(now);
      if (coming == null || due < coming.toEpochSecond()) {
        return due * 1_000;
      }
      second = Math.max(coming.toEpochSecond(), due - SHIFT_SECONDS_MAX);
    }
  }

  /** The last due time that is not after {@code millis}. */
  public long latest(long millis) {
    long second = Math.floorDiv(millis, 1_000);
    while (true) {
      Instant now = Instant.ofEpochSecond(second);
      ZoneOffset offset = rules.getOffset(now);
      LocalDateTime local = nearest(LocalDateTime.ofEpochSecond(second, 0, offset), -1);
      long due = local.toEpochSecond(offset);
      ZoneOffsetTransition shift = latestShift(now);
      if (shift == null
          || !local.isBefore(
              cron.namesEachHour() ? shift.getDateTimeAfter() : shift.getDateTimeBefore())) {
        return (shift == null ? due : Math.max(due, shift.toEpochSecond())) * 1_000;
      }
      second = Math.min(shift.toEpochSecond() - 1, due + SHIFT_SECONDS_MAX);
    }
  }

  /**
   * The due time of a local time. The result may be no due time.
   *
   * @see #latest
   */
  public long millisOf(LocalDateTime local) {
    ZoneOffsetTransition shift = rules.getTransition(local);
    return (shift != null && shift.isGap()
            ? shift.toEpochSecond()
            : local.atZone(zone).toEpochSecond())
        * 1_000;
  }

  /** A time with the zone's offset, such as {@code 2027-03-29T03:00:00+02:00}. */
  public String text(long millis) {
    return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(Instant.ofEpochMilli(millis).atZone(zone));
  }

  private @Nullable ZoneOffsetTransition latestShift(Instant now) {
    return rules.previousTransition(now.plusSeconds(1));
  }

  private LocalDateTime nearest(LocalDateTime from, int direction) {
    return Invariant.present(cron.nearest(from, direction), "a day comes again within 40 years");
  }
}
