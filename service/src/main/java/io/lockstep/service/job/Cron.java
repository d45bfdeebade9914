package io.lockstep.service.job;

import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The local times that a cron expression names. It knows no zone. Immutable. */
final class Cron {
  private static final Pattern SPACES = Pattern.compile("[\\s\\h\\uFEFF]+");
  private static final Pattern ZONE = Pattern.compile("tz=|[a-z]/[a-z]| utc$");
  private static final Map<String, String> MACROS =
      Map.of(
          "@yearly", "0 0 1 1 *",
          "@annually", "0 0 1 1 *",
          "@monthly", "0 0 1 * *",
          "@weekly", "0 0 * * 0",
          "@daily", "0 0 * * *",
          "@midnight", "0 0 * * *",
          "@hourly", "0 * * * *");

  /** Two 29ths of February on the same day of the week are at most 40 years apart. */
  private static final int YEARS_SEARCHED = 41;

  private static final int HOURS = 24;

  private final long seconds;
  private final long minutes;
  private final long hours;
  private final long months;
  private final Predicate<LocalDate> days;

  /**
   * Parses five fields as cron does, or six as Spring does. If both fields for days are restricted,
   * cron takes a day that either allows, and Spring one that both allow.
   */
  Cron(String text) {
    String lower = normalize(text).toLowerCase(Locale.ROOT);
    if (ZONE.matcher(lower).find()) {
      throw new InvalidScheduleException("has a zone: remove it, and give it as the zone");
    }
    List<String> fields =
        new ArrayList<>(List.of(MACROS.getOrDefault(lower, lower).split(" ", -1)));
    boolean isOfSpring = fields.size() == 6;
    if (!isOfSpring && fields.size() != 5) {
      throw new InvalidScheduleException(
          "must have five fields as in '0 3 * * 1-5', or six that begin with the second, or be"
              + " @hourly, @daily, @weekly, @monthly or @yearly");
    }
    seconds = CronField.SECOND.parseList(isOfSpring ? fields.removeFirst() : "0");
    minutes = CronField.MINUTE.parseList(fields.get(0));
    hours = CronField.HOUR.parseList(fields.get(1));
    months = CronField.MONTH.parseList(fields.get(3));
    String ofMonth = fields.get(2).equals("?") ? "*" : fields.get(2);
    String ofWeek = fields.get(4).equals("?") ? "*" : fields.get(4);
    Predicate<LocalDate> inMonth = CronDays.ofMonth(ofMonth);
    Predicate<LocalDate> inWeek = CronDays.ofWeek(ofWeek, isOfSpring);
    boolean needsBoth = isOfSpring || ofMonth.startsWith("*") || ofWeek.startsWith("*");
    days = needsBoth ? inMonth.and(inWeek) : inMonth.or(inWeek);
  }

  /** The expression with one space between its fields. */
  static String normalize(String text) {
    return SPACES.matcher(text).replaceAll(" ").strip();
  }

  boolean namesEachHour() {
    return Long.bitCount(hours) == HOURS;
  }

  /**
   * The nearest time from {@code from} on, which counts too; null if the expression names none.
   *
   * @param direction 1 for later times, and -1 for earlier ones
   */
  @Nullable LocalDateTime nearest(LocalDateTime from, int direction) {
    LocalDate date = from.toLocalDate();
    LocalTime edge = direction > 0 ? LocalTime.MIN : LocalTime.MAX;
    LocalTime begin = from.toLocalTime();
    while (Math.abs(date.getYear() - from.getYear()) <= YEARS_SEARCHED) {
      if (!CronDays.has(months, date.getMonthValue())) {
        date = date.withDayOfMonth(direction > 0 ? date.lengthOfMonth() : 1);
      } else if (days.test(date)) {
        LocalTime time = nearest(begin, direction);
        if (time != null) {
          return date.atTime(time);
        }
      }
      date = date.plusDays(direction);
      begin = edge;
    }
    return null;
  }

  private @Nullable LocalTime nearest(LocalTime from, int direction) {
    int edge = direction > 0 ? 0 : 59;
    for (int hour = bit(hours, from.getHour(), direction);
        hour >= 0;
        hour = bit(hours, hour + direction, direction)) {
      boolean sameHour = hour == from.getHour();
      for (int minute = bit(minutes, sameHour ? from.getMinute() : edge, direction);
          minute >= 0;
          minute = bit(minutes, minute + direction, direction)) {
        boolean sameMinute = sameHour && minute == from.getMinute();
        int second = bit(seconds, sameMinute ? from.getSecond() : edge, direction);
        if (second >= 0) {
          return LocalTime.of(hour, minute, second);
        }
      }
    }
    return null;
  }

  /** The nearest set bit from {@code from} on; -1 if there is none. */
  private static int bit(long bits, int from, int direction) {
    long left = from < 0 ? 0 : bits & (direction > 0 ? -1L << from : (2L << from) - 1);
    if (left == 0) {
      return -1;
    }
    return direction > 0
        ? Long.numberOfTrailingZeros(left)
        : Long.SIZE - 1 - Long.numberOfLeadingZeros(left);
  }
}
