package io.lockstep.http.resource;

import io.lockstep.frontend.request.Query;
import io.lockstep.time.PastPointParser;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the query parameters that name a time in the past, with {@link PastPointParser}. */
public final class TimeParameters {
  private static final int TEXT_CHARACTERS_MAX = 80;

  /** A query decodes the plus sign of an offset as a space, unless the client has escaped it. */
  private static final Pattern DECODED_PLUS =
      Pattern.compile("(:\\d\\d[.,\\d]*) +(?=\\d\\d:\\d\\d$)");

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
    Instant time = PastPointParser.time(text, () -> defaultZone(zone), now);
    if (time != null) {
      return time;
    }
    Duration age = PastPointParser.age(text);
    if (age == null) {
      throw notAPoint();
    }
    return now.minus(age);
  }

  private static IllegalArgumentException notAPoint() {
    return new IllegalArgumentException(
        "this is not a point in the past: give " + PastPointParser.TIME_FORMS);
  }

  private static ZoneId defaultZone(@Nullable String name) {
    if (name == null) {
      throw new IllegalArgumentException(
          "the time has no zone: end it with Z or an offset, or send time_zone");
    }
    ZoneId zone = PastPointParser.zone(name.replace(' ', '+'));
    if (zone == null) {
      throw new IllegalArgumentException(
          "time_zone is not a time zone: give " + PastPointParser.ZONE_FORMS);
    }
    return zone;
  }
}
