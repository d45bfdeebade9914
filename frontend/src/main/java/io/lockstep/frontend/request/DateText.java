package io.lockstep.frontend.request;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * The value of the header {@code Date}. It is formatted at most once per second. Not thread-safe.
 */
public final class DateText {
  private static final long SECOND_MILLIS = 1_000;
  private static final DateTimeFormatter FORMAT =
      DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private long second = -1;
  private String text = "";

  /** The date for a time in milliseconds since 1970. */
  public String at(long wallMillis) {
    if (wallMillis / SECOND_MILLIS != second) {
      second = wallMillis / SECOND_MILLIS;
      text = FORMAT.format(Instant.ofEpochMilli(wallMillis));
    }
    return text;
  }
}
