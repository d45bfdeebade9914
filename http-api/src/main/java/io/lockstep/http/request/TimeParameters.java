package io.lockstep.http.request;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads a time in the past as people type it. The command line reads the same forms, and the tests
 * of both use the table {@code past-points.txt}.
 */
public final class TimeParameters {
  private static final int TEXT_CHARACTERS_MAX = 80;

  private static final Pattern TIME =
      Pattern.compile(
          "(?:(?<date>\\d{4}-\\d\\d-\\d\\d)(?:T|\\s+|$))?"
              + "(?:(?<hour>\\d{1,2})(?<rest>:\\d\\d(?::\\d\\d(?:[.,]\\d{1,9})?)?)"
              + "\\s*(?<zone>[-+]\\d\\d(?::?\\d\\d){0,2}|[a-z][a-z_/-]*)?)?",
          Pattern.CASE_INSENSITIVE);

  private static final Pattern UNIX_TIME = Pattern.compile("@\\d{1,10}");

  /** A query decodes the plus sign of an offset as a space, unless the client has escaped it. */
  private static final Pattern DECODED_PLUS =
      Pattern.compile("(:\\d\\d[.,\\d]*) +(?=\\d\\d:\\d\\d$)");

  private static final Pattern UNIT =
      Pattern.compile(
          "(?<=\\d) *(?:(d)ays?|(h)(?:ou)?rs?|(m)in(?:ute)?s?|(s)ec(?:ond)?s?"
              + "|([a-z]+))(?![a-z]) *");

  private TimeParameters() {}

  /**
   * Reads a parameter in the zone of the parameter {@code time_zone}. Returns at least 1, or 0 if
   * the parameter is absent.
   */
  public static long of(Query query, String name, long nowMillis) {
    String text = query.text(name);
    String zone = query.text("time_zone");
    try {
      return text == null
          ? 0
          : Math.max(1, parse(text, zone, Instant.ofEpochMilli(nowMillis)).toEpochMilli());
    } catch (IllegalArgumentException e) {
      throw Query.bad(name, "is wrong: " + e.getMessage());
    }
  }

  /**
   * Parses a time, or a duration before {@code now}. A time of day alone is its last occurrence.
   *
   * @param zone the zone of a time that names none; null to refuse such a time
   * @throws IllegalArgumentException with a message for people
   */
  public static Instant parse(String given, @Nullable String zone, Instant now) {
    if (given.isBlank() || given.length() > TEXT_CHARACTERS_MAX) {
      throw notAPoint();
    }
    String text = DECODED_PLUS.matcher(given.strip()).replaceFirst("$1+");
    if (UNIX_TIME.matcher(text).matches()) {
      return Instant.ofEpochSecond(Long.parseLong(text.substring(1)));
    }
    Matcher parts = TIME.matcher(text);
    if (!parts.matches()) {
      return now.minusMillis(ageMillis(text));
    }
    try {
      String named = parts.group("zone");
      return instant(parts, named == null ? defaultZone(zone) : zoneOf(named), now);
    } catch (DateTimeException e) {
      throw new IllegalArgumentException(
          "this is not a valid time: check the day, the hour and the offset", e);
    }
  }

  private static long ageMillis(String text) {
    String words = text.toLowerCase(Locale.ROOT).replaceFirst(" *ago$", "");
    try {
      return Durations.millis("age", UNIT.matcher(words).replaceAll("$1$2$3$4$5"));
    } catch (ProblemException e) {
      throw notAPoint();
    }
  }

  private static IllegalArgumentException notAPoint() {
    return new IllegalArgumentException(
        "this is not a point in the past: give a duration such as 15m, or a time such as 03:00 or"
            + " 2026-12-26 03:00, which may end with Z or an offset");
  }

  private static Instant instant(Matcher parts, ZoneId zone, Instant now) {
    String hour = parts.group("hour");
    LocalTime time =
        hour == null
            ? LocalTime.MIDNIGHT
            : LocalTime.parse(
                (hour.length() == 1 ? "0" : "") + hour + parts.group("rest").replace(',', '.'));
    LocalDateTime present = LocalDateTime.ofInstant(now, zone);
    LocalDate date =
        parts.group("date") == null
            ? present.toLocalDate().minusDays(time.isAfter(present.toLocalTime()) ? 1 : 0)
            : LocalDate.parse(parts.group("date"));
    LocalDateTime local = date.atTime(time);
    List<ZoneOffset> offsets = zone.getRules().getValidOffsets(local);
    if (offsets.size() != 1) {
      throw new IllegalArgumentException(
          "this time %s in %s, because the clocks change: add an offset such as %s"
              .formatted(
                  offsets.isEmpty() ? "does not exist" : "occurs twice",
                  zone,
                  zone.getRules().getOffset(local)));
    }
    return local.toInstant(offsets.getFirst());
  }

  private static ZoneId defaultZone(@Nullable String name) {
    if (name == null) {
      throw new IllegalArgumentException(
          "the time has no zone: end it with Z or an offset, or send time_zone");
    }
    return zoneOf(name.replace(' ', '+'));
  }

  private static ZoneId zoneOf(String name) {
    if (name.equalsIgnoreCase("Z") || name.startsWith("+") || name.startsWith("-")) {
      return ZoneOffset.of(name.toUpperCase(Locale.ROOT));
    }
    // Abbreviations are ambiguous, and Java gives some of them a summer time.
    boolean isClear = name.contains("/") || name.matches("(?i)UTC|GMT");
    return ZoneId.getAvailableZoneIds().stream()
        .filter(id -> isClear && id.equalsIgnoreCase(name))
        .findFirst()
        .map(ZoneId::of)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "this is not a time zone: give Z, an offset such as +01:00, or Europe/Berlin"));
  }
}
