package io.lockstep.frontend.request;

import java.time.LocalDateTime;
import java.time.ZoneOffset;

/** Writes wall-clock times, which the code holds as milliseconds since 1970. */
public final class Times {
  /** The last time with a year of four digits. */
  public static final long MILLIS_MAX = 253_402_300_799_999L;

  private Times() {}

  /**
   * A time in UTC, such as {@code 2026-12-26T03:00:00.000Z}. A page has one for each key, so this
   * method avoids the cost of a {@code DateTimeFormatter}.
   */
  public static String text(long millis) {
    LocalDateTime time = LocalDateTime.ofEpochSecond(millis / 1_000, 0, ZoneOffset.UTC);
    char[] text = "0000-00-00T00:00:00.000Z".toCharArray();
    putDigits(text, 4, time.getYear());
    putDigits(text, 7, time.getMonthValue());
    putDigits(text, 10, time.getDayOfMonth());
    putDigits(text, 13, time.getHour());
    putDigits(text, 16, time.getMinute());
    putDigits(text, 19, time.getSecond());
    putDigits(text, 23, (int) (millis % 1_000));
    return new String(text);
  }

  private static void putDigits(char[] text, int end, int number) {
    int position = end;
    for (int rest = number; rest > 0; rest /= 10) {
      text[--position] = (char) ('0' + rest % 10);
    }
  }
}
