package io.lockstep.cli.common;

import static io.lockstep.time.DurationText.UNITS;
import static io.lockstep.time.DurationText.unitMillis;

import io.lockstep.time.DurationText;
import java.math.BigDecimal;
import java.time.Duration;

/** Reads and writes durations such as {@code 500ms}, {@code 1.5s} and {@code 1h30m}. */
public final class Durations {
  /** A hundred years. Such a duration still fits into a long as nanoseconds. */
  public static final Duration MAX = Duration.ofDays(36_500);

  private Durations() {}

  /**
   * Parses a duration. Only {@code 0} needs no unit.
   *
   * @throws IllegalArgumentException if the text is not a duration
   */
  public static Duration parse(String given) {
    BigDecimal sum = given.strip().equals("0") ? BigDecimal.ZERO : DurationText.typedMillis(given);
    if (sum == null) {
      throw new IllegalArgumentException(
          "'" + given + "' is not a duration: give a number and a unit, as in 500ms, 30s or 1h30m");
    }
    if (sum.compareTo(BigDecimal.valueOf(MAX.toMillis())) > 0) {
      throw new IllegalArgumentException("'" + given + "' is too long: give at most 36500d");
    }
    return Duration.ofMillis(sum.longValue());
  }

  /** Formats a duration with at most two units, rounded down: {@code 2h5m}, {@code 15s}. */
  public static String format(Duration duration) {
    long millis = duration.toMillis();
    if (millis <= 0) {
      return "0s";
    }
    int unit = 0;
    while (millis < unitMillis(unit)) {
      unit++;
    }
    String first = millis / unitMillis(unit) + UNITS.get(unit);
    long rest = millis < 60_000 ? 0 : millis % unitMillis(unit) / unitMillis(unit + 1);
    return rest == 0 ? first : first + rest + UNITS.get(unit + 1);
  }
}
