package io.lockstep.cli.common;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads and writes durations such as {@code 500ms}, {@code 1.5s} and {@code 1h30m}. */
public final class Durations {
  private static final List<String> UNITS = List.of("d", "h", "m", "s", "ms");
  private static final long[] UNIT_MILLIS = {86_400_000, 3_600_000, 60_000, 1_000, 1};
  private static final Pattern PART =
      Pattern.compile("\\s*([0-9]{1,18}(?:\\.[0-9]{1,18})?)\\s*([a-z]+)");

  /** A hundred years. Such a duration still fits into a long as nanoseconds. */
  private static final BigDecimal MILLIS_MAX = BigDecimal.valueOf(36_500 * 86_400_000L);

  private Durations() {}

  /**
   * Parses a duration. Only {@code 0} needs no unit.
   *
   * @throws IllegalArgumentException if the text is not a duration
   */
  public static Duration parse(String given) {
    String text = given.strip().toLowerCase(Locale.ROOT);
    if (text.equals("0")) {
      return Duration.ZERO;
    }
    BigDecimal sum = BigDecimal.ZERO;
    Matcher part = PART.matcher(text);
    int previousUnit = -1;
    int end = 0;
    do {
      int unit = part.region(end, text.length()).lookingAt() ? UNITS.indexOf(part.group(2)) : -1;
      if (unit <= previousUnit) {
        throw new IllegalArgumentException(
            "'"
                + given
                + "' is not a duration: give a number and a unit, as in 500ms, 30s or 1h30m");
      }
      sum = sum.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(UNIT_MILLIS[unit])));
      previousUnit = unit;
      end = part.end();
    } while (end < text.length());
    if (sum.compareTo(MILLIS_MAX) > 0) {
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
    while (millis < UNIT_MILLIS[unit]) {
      unit++;
    }
    String first = millis / UNIT_MILLIS[unit] + UNITS.get(unit);
    long rest = millis < 60_000 ? 0 : millis % UNIT_MILLIS[unit] / UNIT_MILLIS[unit + 1];
    return rest == 0 ? first : first + rest + UNITS.get(unit + 1);
  }
}
