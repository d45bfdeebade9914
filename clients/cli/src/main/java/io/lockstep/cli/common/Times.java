package io.lockstep.cli.common;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads times as people type them, and writes them, in one time zone. */
public record Times(ZoneId zone) {
  private static final Pattern TIME =
      Pattern.compile(
          "(?:(?<date>\\d{4}-\\d\\d-\\d\\d)(?:T|\\s+|$))?"
              + "(?:(?<hour>\\d{1,2})(?<rest>:\\d\\d(?::\\d\\d(?:[.,]\\d{1,9})?)?)"
              + "\\s*(?<zone>[-+]\\d\\d(?::?\\d\\d)?|[a-z][a-z_/-]*)?)?",
          Pattern.CASE_INSENSITIVE);

  /** The times of the zone in the variable {@code TZ}, or else of the system's zone. */
  public static Times of(Invocation invocation) {
    String name = invocation.variable("TZ");
    ZoneId zone = name == null ? null : region(name);
    return new Times(zone == null ? ZoneId.systemDefault() : zone);
  }

  /** Formats a time to the second, with the offset of the zone. {@link #parse} reads the text. */
  public String format(Instant time) {
    return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(
        time.truncatedTo(ChronoUnit.SECONDS).atZone(zone));
  }

  /** Formats the start of the history. The second before it would be refused as input. */
  public String formatRoundedUp(Instant time) {
    return format(time.plusNanos(999_999_999));
  }

  /**
   * Parses a date, a time of day, or both. A time of day alone is its last occurrence before {@code
   * now}. The text can end with an offset or the name of a zone. {@code @1798436770} is a Unix
   * time.
   *
   * @return null if the text has another form
   * @throws IllegalArgumentException if the text names no time, or two
   */
  public @Nullable Instant parse(String text, Instant now) {
    if (text.strip().matches("@\\d{1,10}")) {
      return Instant.ofEpochSecond(Long.parseLong(text.strip().substring(1)));
    }
    Matcher parts = TIME.matcher(text.strip());
    if (text.isBlank() || !parts.matches()) {
      return null;
    }
    try {
      ZoneId in = parts.group("zone") == null ? zone : zoneOf(parts.group("zone"));
      LocalTime time = timeOfDay(parts);
      LocalDateTime present = LocalDateTime.ofInstant(now, in);
      LocalDate date =
          parts.group("date") == null
              ? present.toLocalDate().minusDays(time.isAfter(present.toLocalTime()) ? 1 : 0)
              : LocalDate.parse(parts.group("date"));
      return instant(text, date.atTime(time), in);
    } catch (DateTimeException e) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a valid time: check the day, the hour and the offset", e);
    }
  }

  private static LocalTime timeOfDay(Matcher parts) {
    String hour = parts.group("hour");
    return hour == null
        ? LocalTime.MIDNIGHT
        : LocalTime.parse(
            (hour.length() == 1 ? "0" : "") + hour + parts.group("rest").replace(',', '.'));
  }

  private static Instant instant(String text, LocalDateTime local, ZoneId in) {
    List<ZoneOffset> offsets = in.getRules().getValidOffsets(local);
    if (offsets.size() != 1) {
      throw new IllegalArgumentException(
          "'%s' %s in %s, because the clocks change: add an offset such as %s"
              .formatted(
                  text,
                  offsets.isEmpty() ? "does not exist" : "occurs twice",
                  in,
                  in.getRules().getOffset(local)));
    }
    return local.toInstant(offsets.get(0));
  }

  private static ZoneId zoneOf(String name) {
    if (name.equalsIgnoreCase("Z") || !Character.isLetter(name.charAt(0))) {
      return ZoneOffset.of(name.toUpperCase(Locale.ROOT));
    }
    // Abbreviations are ambiguous, and Java gives some of them a summer time.
    boolean clear = name.contains("/") || name.matches("(?i)UTC|GMT");
    ZoneId region = clear ? region(name) : null;
    if (region == null) {
      throw new IllegalArgumentException(
          "'" + name + "' is not a time zone: give Z, an offset such as +01:00, or Europe/Berlin");
    }
    return region;
  }

  private static @Nullable ZoneId region(String name) {
    return ZoneId.getAvailableZoneIds().stream()
        .filter(name::equalsIgnoreCase)
        .findFirst()
        .map(ZoneId::of)
        .orElse(null);
  }
}
