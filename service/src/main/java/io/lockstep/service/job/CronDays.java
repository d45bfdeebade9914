package io.lockstep.service.job;

import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.function.Predicate;

/** Parses the two fields of a cron expression that choose days, with Spring's L, W and #. */
final class CronDays {
  private static final int WEEK = 7;

  private CronDays() {}

  /**
   * {@code L} is the last day, {@code L-2} two days earlier, and {@code 15W} the nearest weekday.
   */
  static Predicate<LocalDate> ofMonth(String text) {
    long plain = 0;
    long beforeLast = 0;
    long nearest = 0;
    for (String item : text.split(",", -1)) {
      if (item.equals("l")) {
        beforeLast |= 1;
      } else if (item.startsWith("l-")) {
        beforeLast |= 1L << CronField.number(item.substring(2), 1, 30, "offset from the last day");
      } else if (item.endsWith("w")) {
        nearest |= item.equals("lw") ? 1 : 1L << CronField.DAY.value(withoutLast(item));
      } else {
        plain |= CronField.DAY.parseItem(item);
      }
    }
    return matcher(plain, beforeLast, nearest);
  }

  private static Predicate<LocalDate> matcher(long plain, long beforeLast, long nearest) {
    return date ->
        has(plain, date.getDayOfMonth())
            || has(beforeLast, date.lengthOfMonth() - date.getDayOfMonth())
            || (nearest != 0 && isNearestWeekday(date, nearest));
  }

  /** Bit 0 of {@code days} is the last day. The nearest weekday is always in the same month. */
  private static boolean isNearestWeekday(LocalDate date, long days) {
    int length = date.lengthOfMonth();
    long wanted = (days | (days & 1) << length) & ((2L << length) - 2);
    int day = date.getDayOfMonth();
    DayOfWeek weekday = date.getDayOfWeek();
    return switch (weekday) {
      case SATURDAY, SUNDAY -> false;
      case FRIDAY ->
          has(wanted, day) || has(wanted, day + 1) || (day + 2 == length && has(wanted, length));
      case MONDAY -> has(wanted, day) || has(wanted, day - 1) || (day == 3 && has(wanted, 1));
      case TUESDAY, WEDNESDAY, THURSDAY -> has(wanted, day);
    };
  }

  /**
   * {@code friL} is the last Friday, and {@code fri#2} the second.
   *
   * @param beginsOnMonday whether a step after {@code *} counts from Monday, as in Spring
   */
  static Predicate<LocalDate> ofWeek(String text, boolean beginsOnMonday) {
    long plain = 0;
    long last = 0;
    long numbered = 0;
    for (String item : text.split(",", -1)) {
      int hash = item.indexOf('#');
      if (hash >= 0) {
        int week = CronField.number(item.substring(hash + 1), 1, 5, "week of the month") - 1;
        numbered |= 1L << (week * WEEK + CronField.WEEKDAY.value(item.substring(0, hash)) % WEEK);
      } else if (item.endsWith("l")) {
        last |= 1L << (CronField.WEEKDAY.value(withoutLast(item)) % WEEK);
      } else {
        plain |=
            CronField.WEEKDAY.parseItem(
                beginsOnMonday && item.startsWith("*/") ? "1-7" + item.substring(1) : item);
      }
    }
    return weekMatcher(plain | plain >> WEEK, last, numbered);
  }

  private static Predicate<LocalDate> weekMatcher(long plain, long last, long numbered) {
    return date -> {
      int weekday = date.getDayOfWeek().getValue() % WEEK;
      int day = date.getDayOfMonth();
      return has(plain, weekday)
          || (has(last, weekday) && day + WEEK > date.lengthOfMonth())
          || has(numbered, (day - 1) / WEEK * WEEK + weekday);
    };
  }

  private static String withoutLast(String item) {
    return item.substring(0, item.length() - 1);
  }

  static boolean has(long bits, int value) {
    return (bits >>> value & 1) != 0;
  }
}
