package io.lockstep.http.request;

import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.regex.Pattern;

/** Reads and writes wall-clock times, which the code holds as milliseconds since 1970. */
public final class Times {
  private static final int TEXT_CHARACTERS_MAX = 64;
  private static final Pattern DATE = Pattern.compile("[0-9]{4}-");

  /** A query decodes the plus sign of an offset as a space, unless the client has escaped it. */
  private static final Pattern DECODED_PLUS = Pattern.compile(" (?=[0-9]{2}:[0-9]{2}$)");

  private Times() {}

  /**
   * Reads a parameter that holds a time in RFC 3339, or a duration before {@code nowMillis}.
   * Returns at least 1, or 0 if the parameter is absent.
   */
  public static long of(Query query, String name, long nowMillis) {
    String given = query.text(name);
    if (given == null) {
      return 0;
    }
    String text = given.strip();
    if (text.length() > TEXT_CHARACTERS_MAX) {
      throw notATime(name);
    }
    try {
      return Math.max(
          1,
          DATE.matcher(text).lookingAt()
              ? parse(text)
              : nowMillis - Durations.millis(name, text.toLowerCase(Locale.ROOT)));
    } catch (DateTimeException | ProblemException e) {
      throw notATime(name);
    }
  }

  private static long parse(String text) {
    String strict = DECODED_PLUS.matcher(text).replaceFirst("+").replace(' ', 'T');
    return OffsetDateTime.parse(strict).toInstant().toEpochMilli();
  }

  private static ProblemException notATime(String name) {
    return Query.bad(
        name,
        "must be a time with Z or an offset, such as 2026-12-26T03:00:00Z,"
            + " or a duration before now, such as 15m");
  }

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
