package io.lockstep.frontend.request;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses sizes such as {@code 256MB}, {@code 256MiB}, {@code 1g} and {@code 0.5 GB}. All units are
 * powers of 1,024, as in the JVM's own options.
 */
public final class Sizes {
  private static final String UNITS = "bkmgt";
  private static final Pattern SIZE =
      Pattern.compile("([0-9]{1,18}(?:\\.[0-9]{1,9})?) ?([bkmgt])(?:i?b)?");

  private Sizes() {}

  /**
   * Parses a size and returns it in bytes.
   *
   * @throws IllegalArgumentException if the text is not a size, or not a whole number of bytes
   */
  public static long bytes(String text) {
    Matcher size = SIZE.matcher(text.strip().toLowerCase(Locale.ROOT));
    if (!size.matches()) {
      throw new IllegalArgumentException("'" + text + "' is not a size such as 256MB or 1g");
    }
    long unit = 1L << 10 * UNITS.indexOf(size.group(2));
    String number = size.group(1);
    try {
      // Avoid BigDecimal for whole numbers: a node parses them at startup, and loading that class
      // is slow.
      return number.indexOf('.') < 0
          ? Math.multiplyExact(Long.parseLong(number), unit)
          : new BigDecimal(number).multiply(BigDecimal.valueOf(unit)).longValueExact();
    } catch (ArithmeticException inexact) {
      throw new IllegalArgumentException("'" + text + "' is not a whole number of bytes", inexact);
    }
  }
}
