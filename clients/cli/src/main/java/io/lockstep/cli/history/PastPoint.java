package io.lockstep.cli.history;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Durations;
import io.lockstep.cli.common.Times;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Consistency;
import io.lockstep.client.HttpApi;
import io.lockstep.client.Json;
import io.lockstep.time.PastPointParser;
import io.lockstep.time.TimeLikeNumbers;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/**
 * A point in the history that a user has named in an option.
 *
 * @param value a revision, an instant, or a duration that the node subtracts from its own clock
 * @param text the point for people; an instant has its time zone
 */
public record PastPoint(Object value, String text) {
  /** The accepted forms, for help texts and errors. */
  public static final String FORMS = "a revision, " + PastPointParser.TIME_FORMS;

  /** Parses the value of an option. Throws a usage error if it is wrong. */
  public static PastPoint parse(String option, String given, Times times) {
    return parse(option, given, times, Instant.now());
  }

  static PastPoint parse(String option, String given, Times times, Instant now) {
    String text = given.strip();
    if (PastPointParser.isRevision(text)) {
      // With all revisions in the history, only a leading zero marks a time.
      refuseTime(option + ": ", TimeLikeNumbers.advice(text, 1, Long.MAX_VALUE));
      long revision = Long.parseLong(text);
      return new PastPoint(revision, "revision " + revision);
    }
    Instant time;
    try {
      time = times.parse(text, now);
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(option + ": " + e.getMessage());
    }
    if (time == null) {
      Duration age = age(option, text);
      return new PastPoint(age, PastPointParser.withoutAgo(text) + " ago");
    }
    String shown = times.format(time) + " (time zone " + times.zone() + ")";
    if (PastPointParser.isInFuture(time, now)) {
      throw CommandException.usage(
          option + ": " + shown + " is in the future: check the date and the time zone");
    }
    return new PastPoint(time.truncatedTo(ChronoUnit.MILLIS), shown);
  }

  private static Duration age(String option, String text) {
    Duration age = PastPointParser.age(text);
    if (age == null || age.isZero() || age.compareTo(Durations.MAX) > 0) {
      throw CommandException.usage(
          option + ": '" + text + "' is not a point in the past: give " + FORMS);
    }
    return age;
  }

  /** As {@link #refuseIfMeantAsTime(Json)}. Calls the cluster only if the number is in doubt. */
  public void refuseIfMeantAsTime(HttpApi api) {
    if (advice(1, 0) != null) {
      ApiRequest noChanges =
          ApiRequest.get("/v1/changes/").query("prefix", true).query("since_time", "0s");
      refuseIfMeantAsTime(api.call(noChanges.query("limit", 1)).json());
    }
  }

  /**
   * Throws a usage error for a number, such as 20261228, that looks like a time and is not in the
   * history.
   *
   * @param history has the fields {@code oldest_revision} and {@code revision}
   */
  public void refuseIfMeantAsTime(Json history) {
    refuseTime("", advice(history.number("oldest_revision"), history.number("revision")));
  }

  private @Nullable String advice(long oldest, long newest) {
    return value instanceof Long ? TimeLikeNumbers.advice(value.toString(), oldest, newest) : null;
  }

  private static void refuseTime(String start, @Nullable String advice) {
    if (advice != null) {
      throw CommandException.usage(start + advice);
    }
  }

  /** Adds the query parameter for this point, with one of these names. */
  public ApiRequest addTo(ApiRequest request, String forRevision, String forTime) {
    return request.query(value instanceof Long ? forRevision : forTime, value);
  }

  /** Lets a read see the state at this point. */
  public Consistency consistency() {
    if (value instanceof Long revision) {
      return Consistency.atRevision(revision);
    }
    return value instanceof Instant time
        ? Consistency.atTime(time)
        : Consistency.ago((Duration) value);
  }
}
