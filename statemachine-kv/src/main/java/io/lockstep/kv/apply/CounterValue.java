package io.lockstep.kv.apply;

import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The value of a counter: a signed 64-bit decimal number in its shortest form. Other forms, such as
 * {@code 07} or {@code +7}, are not accepted, so each number has exactly one representation.
 */
final class CounterValue {
  /** The content type of a counter that is created by adding to a missing key. */
  static final String CONTENT_TYPE = "text/plain; charset=utf-8";

  private static final int BYTES_MAX = 20;

  private CounterValue() {}

  /** Returns the number; null if {@code value} does not have this form. */
  static @Nullable Long parse(Bytes value) {
    if (value.isEmpty() || value.length() > BYTES_MAX) {
      return null;
    }
    try {
      long number = Long.parseLong(value.utf8());
      return print(number).equals(value) ? number : null;
    } catch (NumberFormatException e) {
      return null;
    }
  }

  static Bytes print(long number) {
    return Bytes.utf8(Long.toString(number));
  }
}
