package io.lockstep.client;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The times at which a job is due. It is immutable: each setter returns a new schedule.
 *
 * <p>A schedule starts nothing. The cluster computes the due time of each start from the leader's
 * clock, and reports the job as late if no run begins.
 */
public final class Schedule {
  private static final Duration GRACE_MIN = Duration.ofSeconds(1);
  private static final Duration GRACE_MAX = Duration.ofDays(7);

  private final String expression;
  private final ZoneId zone;
  private final @Nullable Duration grace;
  private final @Nullable String due;

  private Schedule(String expression, ZoneId zone, @Nullable Duration grace, @Nullable String due) {
    this.expression = expression;
    this.zone = zone;
    this.grace = grace;
    this.due = due;
  }

  /**
   * Returns a schedule. Only the cluster parses the expression, so a wrong one fails at the claim
   * or the acquire.
   *
   * @param expression five fields as in a crontab, Spring's six, or a name such as {@code @daily}
   * @param zone the zone of the expression's times, such as {@code Europe/Berlin}
   */
  public static Schedule cron(String expression, ZoneId zone) {
    Objects.requireNonNull(expression, "expression");
    Objects.requireNonNull(zone, "zone");
    if (expression.isBlank()) {
      throw new IllegalArgumentException(
          "The cron expression is empty. Give one such as \"0 3 * * *\".");
    }
    // The id of ZoneOffset.UTC is Z, which is not the name of a zone.
    return new Schedule(
        expression, zone.equals(ZoneOffset.UTC) ? ZoneId.of("UTC") : zone, null, null);
  }

  /** Sets how long after its due time a run may begin: 1 s to 7 days, by default 10 minutes. */
  @CheckReturnValue
  public Schedule grace(Duration time) {
    if (time.compareTo(GRACE_MIN) < 0 || time.compareTo(GRACE_MAX) > 0) {
      throw new IllegalArgumentException("The grace is " + time + ". Give 1 s to 7 days.");
    }
    return new Schedule(expression, zone, time, due);
  }

  /** Names an earlier due time, to catch up on its run. The cluster refuses a future one. */
  @CheckReturnValue
  public Schedule due(Instant time) {
    return due(time.toString());
  }

  /**
   * As {@link #due(Instant)}.
   *
   * @param time RFC 3339 with an offset, or a local time in the zone: {@code 2027-03-01T03:00}
   */
  @CheckReturnValue
  public Schedule due(String time) {
    if (time.isBlank()) {
      throw new IllegalArgumentException(
          "The due time is empty. Give one such as 2027-03-01T03:00.");
    }
    return new Schedule(expression, zone, grace, time);
  }

  /** Returns the cron expression. */
  public String expression() {
    return expression;
  }

  /** Returns the zone of the expression's times. */
  public ZoneId zone() {
    return zone;
  }

  /** Returns the grace, or nothing if the cluster's default applies. */
  public Optional<Duration> statedGrace() {
    return Optional.ofNullable(grace);
  }

  /** Returns the due time to catch up on, or nothing if the cluster chooses the latest one. */
  public Optional<String> statedDue() {
    return Optional.ofNullable(due);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Schedule that
        && expression.equals(that.expression)
        && zone.equals(that.zone)
        && Objects.equals(grace, that.grace)
        && Objects.equals(due, that.due);
  }

  @Override
  public int hashCode() {
    return Objects.hash(expression, zone, grace, due);
  }

  @Override
  public String toString() {
    return "Schedule["
        + expression
        + " in "
        + zone
        + (grace == null ? "" : ", grace " + grace)
        + (due == null ? "" : ", due " + due)
        + "]";
  }
}
