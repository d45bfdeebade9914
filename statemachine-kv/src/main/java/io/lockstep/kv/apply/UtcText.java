package io.lockstep.kv.apply;

import java.util.Locale;

/** Writes a time as RFC 3339 does. A replicated rule must not depend on the JDK's calendar. */
public final class UtcText {
  private static final long DAY_MILLIS = 86_400_000;
  private static final int DAYS_OF_400_YEARS = 146_097;

  /** From 1 March of the year 0. A year that begins in March ends with its leap day. */
  private static final int DAYS_BEFORE_1970 = 719_468;

  private UtcText() {}

  /** For example {@code 2027-01-05T17:00:00Z}. It has milliseconds unless they are 0. */
  public static String of(long millis) {
    long time = Math.floorMod(millis, DAY_MILLIS);
    String fraction = time % 1_000 == 0 ? "" : String.format(Locale.ROOT, ".%03d", time % 1_000);
    return String.format(
        Locale.ROOT,
        "%sT%02d:%02d:%02d%sZ",
        dateOf(Math.floorDiv(millis, DAY_MILLIS)),
        time / 3_600_000,
        time / 60_000 % 60,
        time / 1_000 % 60,
        fraction);
  }

  /** Howard Hinnant's algorithm {@code civil_from_days}. */
  private static String dateOf(long daysSince1970) {
    long days = daysSince1970 + DAYS_BEFORE_1970;
    long dayOfEra = days % DAYS_OF_400_YEARS;
    long yearOfEra = (dayOfEra - dayOfEra / 1_460 + dayOfEra / 36_524 - dayOfEra / 146_096) / 365;
    long dayOfYear = dayOfEra - (365 * yearOfEra + yearOfEra / 4 - yearOfEra / 100);
    long monthsSinceMarch = (5 * dayOfYear + 2) / 153;
    long day = dayOfYear - (153 * monthsSinceMarch + 2) / 5 + 1;
    long month = (monthsSinceMarch + 2) % 12 + 1;
    long year = days / DAYS_OF_400_YEARS * 400 + yearOfEra + (month <= 2 ? 1 : 0);
    return String.format(Locale.ROOT, "%04d-%02d-%02d", year, month, day);
  }
}
