package io.lockstep.frontend.request;

/** Parses strict decimal numbers: 1 to 18 digits, with no sign, space or leading zero. */
public final class Digits {
  private static final int DIGITS_MAX = 18;

  private Digits() {}

  /** The number, or -1 if {@code text} is not a number. */
  public static long parse(String text) {
    return parse(text, 0, text.length());
  }

  /**
   * Parses the characters from {@code from} (inclusive) to {@code end} (exclusive). Returns -1 if
   * they are not a number.
   */
  static long parse(String text, int from, int end) {
    int length = end - from;
    if (length < 1 || length > DIGITS_MAX || length > 1 && text.charAt(from) == '0') {
      return -1;
    }
    long value = 0;
    for (int i = from; i < end; i++) {
      char c = text.charAt(i);
      if (c < '0' || c > '9') {
        return -1;
      }
      value = value * 10 + (c - '0');
    }
    return value;
  }
}
