package io.lockstep.http.locks;

import io.lockstep.frontend.request.Durations;
import io.lockstep.frontend.request.FieldProblems;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.kv.command.DueTime;
import io.lockstep.kv.command.JobSchedule;
import io.lockstep.kv.command.Request;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.job.InvalidScheduleException;
import io.lockstep.service.job.Timetable;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The schedule in the body of a claim or an acquire. */
public record ScheduleFields(DueTime due, Timetable times) {
  private static final long GRACE_MILLIS_DEFAULT = 600_000;
  private static final long GRACE_MILLIS_MIN = 1_000;
  private static final long GRACE_MILLIS_MAX = 7 * 86_400_000L;
  private static final int TIME_CHARS_MAX = 64;

  /** Loaded at the first schedule, so that a node starts without the rules of zones. */
  private static final class Zones {
    static final Map<String, String> BY_LOWER_CASE =
        ZoneId.getAvailableZoneIds().stream()
            .collect(
                Collectors.toMap(id -> id.toLowerCase(Locale.ROOT), id -> id, (first, _) -> first));
  }

  /** Returns null if the body has no schedule. */
  public static @Nullable ScheduleFields read(JsonBody json) {
    String cron = json.text("cron");
    if (cron == null) {
      for (String field : List.of("zone", "grace", "due")) {
        if (json.has(field) && !json.isNull(field)) {
          throw FieldProblems.bad(field, "applies only to a schedule: add the field 'cron'");
        }
      }
      return null;
    }
    if (Bytes.utf8(cron).length() > JobSchedule.CRON_CHARS_MAX) {
      throw FieldProblems.bad("cron", "must have at most " + JobSchedule.CRON_CHARS_MAX + " bytes");
    }
    ZoneId zone = zone(json.text("zone"));
    long grace = json.duration("grace", GRACE_MILLIS_DEFAULT);
    if (grace < GRACE_MILLIS_MIN || grace > GRACE_MILLIS_MAX) {
      throw Durations.outOfRange("grace", GRACE_MILLIS_MIN, GRACE_MILLIS_MAX);
    }
    Timetable times;
    try {
      times = Timetable.of(cron, zone);
    } catch (InvalidScheduleException e) {
      throw FieldProblems.bad("cron", String.valueOf(e.getMessage()));
    }
    String named = json.text("due");
    JobSchedule schedule = new JobSchedule(Timetable.normalize(cron), zone.getId(), grace);
    return new ScheduleFields(
        new DueTime(schedule, named == null ? 0 : dueMillis(named, times), 0), times);
  }

  private static ZoneId zone(@Nullable String text) {
    String rule = "must name the zone of the schedule, such as Europe/Berlin or UTC";
    if (text == null || text.length() > TIME_CHARS_MAX) {
      throw FieldProblems.bad("zone", rule);
    }
    String name = text.strip();
    try {
      ZoneId zone =
          ZoneId.of(Zones.BY_LOWER_CASE.getOrDefault(name.toLowerCase(Locale.ROOT), name));
      return zone.equals(ZoneOffset.UTC) ? ZoneId.of("UTC") : zone;
    } catch (DateTimeException e) {
      throw FieldProblems.bad("zone", rule);
    }
  }

  private static long dueMillis(String text, Timetable times) {
    long millis = millisOf("due", text, times);
    long latest = times.latest(millis);
    if (latest != millis) {
      throw FieldProblems.bad(
          "due",
          "is no due time of the schedule: the nearest are %s and %s"
              .formatted(times.text(latest), times.text(times.next(millis))));
    }
    return millis;
  }

  /**
   * Parses a time after 1970.
   *
   * @param times gives the zone of a time without an offset; null if the offset is required
   */
  public static long millisOf(String field, String text, @Nullable Timetable times) {
    String rule = "must be a time such as 2027-03-01T03:00:00+01:00, between 1970 and 2500";
    try {
      String standard =
          text.length() > TIME_CHARS_MAX
              ? ""
              : text.strip().replaceFirst(" ", "T").toUpperCase(Locale.ROOT);
      TemporalAccessor time = DateTimeFormatter.ISO_DATE_TIME.parse(standard);
      long millis = 0;
      if (time.isSupported(ChronoField.OFFSET_SECONDS)) {
        millis = Instant.from(OffsetDateTime.from(time)).toEpochMilli();
      } else if (times != null && Math.abs(time.get(ChronoField.YEAR)) <= 9_999) {
        millis = times.millisOf(LocalDateTime.from(time));
      }
      if (millis > 0 && millis < Request.WALL_MILLIS_MAX) {
        return millis;
      }
    } catch (DateTimeException | ArithmeticException e) {
      throw FieldProblems.bad(field, rule);
    }
    throw FieldProblems.bad(field, rule);
  }
}
