package io.lockstep.kv.key;

import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The value of a counter: a signed 64-bit decimal number in its shortest form. Other forms, such as
 * {@code 07} or {@code +7}, are not accepted. Spaces, tabs and line ends may surround the number.
 */
public final class CounterValue {
  /** The content type of a counter that is created by adding to a missing key. */
  public static final String CONTENT_TYPE = "text/plain; charset=utf-8";

  /** The longest value, with its blanks. It bounds the work, and is part of the rules. */
  static final int BYTES_MAX = 64;

  private CounterValue() {}

  /** Returns the number; null if {@code value} does not have this form. */
  public static @Nullable Long parse(Bytes value) {
    if (value.length() > BYTES_MAX) {
      return null;
    }
    byte[] text = value.toArray();
    int from = 0;
    int end = text.length;
    while (from < end && isBlank(text[from])) {
      from++;
    }
    while (from < end && isBlank(text[end - 1])) {
      end--;
    }
    return parse(text, from, end);
  }

  /** As {@link #parse(Bytes)}, but refuses blanks, as the levels below 10 do. */
  public static @Nullable Long parseExact(Bytes value) {
    return value.length() > BYTES_MAX ? null : parse(value.toArray(), 0, value.length());
  }

  /** Uses no exception, because one transaction can compare thousands of values. */
  private static @Nullable Long parse(byte[] text, int from, int end) {
    boolean negative = from < end && text[from] == '-';
    int first = negative ? from + 1 : from;
    if (first == end || text[first] == '0' && end - from > 1) {
      return null;
    }
    long limit = negative ? Long.MIN_VALUE : -Long.MAX_VALUE;
    long negated = 0;
    for (int i = first; i < end; i++) {
      int digit = text[i] - '0';
      if (digit < 0 || digit > 9 || negated < (limit + digit) / 10) {
        return null;
      }
      negated = negated * 10 - digit;
    }
    return negative ? negated : -negated;
  }

  private static boolean isBlank(byte character) {
    return character == ' ' || character == '\t' || character == '\r' || character == '\n';
  }

  public static Bytes print(long number) {
    return Bytes.utf8(Long.toString(number));
  }
}
