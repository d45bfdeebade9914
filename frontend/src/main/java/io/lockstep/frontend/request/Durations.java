package io.lockstep.frontend.request;

import io.lockstep.time.DurationText;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Parses durations such as {@code 500ms}, {@code 15s}, {@code 1.5s}, {@code 1m30s}, {@code 1h} and
 * {@code 1d}. Fractions of a millisecond are truncated.
 */
public final class Durations {
  private static final Pattern NUMBER = Pattern.compile("[0-9]+(\\.[0-9]+)?");
  private static final BigDecimal MILLIS_MAX = BigDecimal.valueOf(Long.MAX_VALUE);

  private Durations() {}

  /**
   * Parses a duration and returns it in milliseconds.
   *
   * @param name the field or parameter, for the error message
   */
  public static long millis(String name, String text) {
    // The client libraries send this form, often twice in a request.
    long plain = text.endsWith("ms") ? Digits.parse(text, 0, text.length() - 2) : -1;
    if (plain >= 0) {
      return plain;
    }
    BigDecimal sum = DurationText.millis(text);
    if (sum == null || sum.compareTo(MILLIS_MAX) > 0) {
      throw bad(name, text);
    }
    return sum.setScale(0, RoundingMode.DOWN).longValueExact();
  }

  private static ProblemException bad(String name, String text) {
    String error =
        NUMBER.matcher(text).matches() ? "needs a unit" : "is not a duration such as 15s or 1m30s";
    return new ProblemException(
        Problem.of(
                ProblemCode.BAD_DURATION,
                name + " " + error + ": a number followed by ms, s, m, h or d")
            .with("field", name));
  }

  /**
   * As {@link #millis(String, String)}. Throws unless the duration is from {@code min} to {@code
   * max}.
   */
  public static long millis(String name, String text, long min, long max) {
    long millis = millis(name, text);
    if (millis < min || millis > max) {
      throw outOfRange(name, min, max);
    }
    return millis;
  }

  /** The exception for a duration that is out of its range. */
  public static ProblemException outOfRange(String name, long min, long max) {
    return new ProblemException(
        Problem.of(
                ProblemCode.DURATION_OUT_OF_RANGE,
                name + " must be from " + min + " ms to " + max + " ms")
            .with("field", name)
            .with("min_ms", min)
            .with("max_ms", max));
  }

  /** Formats a duration for a message, as in {@code 1m30s}. */
  public static String text(long millis) {
    return Duration.ofMillis(millis).toString().substring("PT".length()).toLowerCase(Locale.ROOT);
  }
}
