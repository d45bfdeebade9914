package io.lockstep.client.internal;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;

/** Reads times. Each key and each event has one, and the JDK's parser is slow. */
final class Times {
  /** The form in which a node writes a time. Each zero stands for a digit. */
  private static final String FORM = "0000-00-00T00:00:00.000Z";

  private Times() {}

  /** Returns and throws what {@link Instant#parse} does. */
  static Instant parse(String text) {
    if (!hasForm(text)) {
      return Instant.parse(text);
    }
    int year = number(text, 0, 4);
    int month = number(text, 5, 7);
    int day = number(text, 8, 10);
    int hour = number(text, 11, 13);
    int minute = number(text, 14, 16);
    int second = number(text, 17, 19);
    int nanos = number(text, 20, 23) * 1_000_000;
    try {
      return LocalDateTime.of(year, month, day, hour, minute, second, nanos)
          .toInstant(ZoneOffset.UTC);
    } catch (DateTimeException outOfRange) {
      return Instant.parse(text); // It accepts a leap second, and the hour 24.
    }
  }

  private static boolean hasForm(String text) {
    boolean matches = text.length() == FORM.length();
    for (int i = 0; matches && i < FORM.length(); i++) {
      char c = text.charAt(i);
      matches = FORM.charAt(i) == (c >= '0' && c <= '9' ? '0' : c);
    }
    return matches;
  }

  private static int number(String text, int start, int end) {
    return Integer.parseInt(text, start, end, 10);
  }
}
