package io.lockstep.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sequence of bytes: a key or a value. Sequences are ordered as the cluster orders
 * keys, by unsigned bytes.
 */
public final class Bytes implements Comparable<Bytes> {
  private final byte[] bytes;

  private Bytes(byte[] bytes) {
    this.bytes = bytes;
  }

  /**
   * Returns the UTF-8 encoding of a text.
   *
   * @throws IllegalArgumentException if the text has half of a surrogate pair, which UTF-8 cannot
   *     encode
   */
  public static Bytes of(String text) {
    return new Bytes(utf8(text));
  }

  /** Returns a copy of an array. */
  public static Bytes of(byte[] bytes) {
    return new Bytes(bytes.clone());
  }

  /** Returns the number of bytes. */
  public int size() {
    return bytes.length;
  }

  /** Returns a copy of the bytes. */
  public byte[] toArray() {
    return bytes.clone();
  }

  /** Returns whether the bytes are valid UTF-8. */
  public boolean isText() {
    return Arrays.equals(text().getBytes(UTF_8), bytes);
  }

  /** Decodes the bytes as UTF-8. Invalid bytes become U+FFFD; see {@link #isText}. */
  public String text() {
    return new String(bytes, UTF_8);
  }

  @Override
  public int compareTo(Bytes other) {
    return Arrays.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Bytes that && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  /** Returns the text, or {@code 0x} and hexadecimal digits if the bytes are not UTF-8. */
  @Override
  public String toString() {
    return isText() ? text() : "0x" + HexFormat.of().formatHex(bytes);
  }

  /** Encodes a text. Unlike {@link String#getBytes}, it refuses an unpaired surrogate. */
  static byte[] utf8(String text) {
    byte[] encoded = text.getBytes(UTF_8);
    // An unpaired surrogate has become a question mark. These bulk operations beat a loop.
    if (!text.equals(new String(encoded, UTF_8))) {
      throw new IllegalArgumentException(
          "The text has an unpaired surrogate, which UTF-8 cannot encode. Pass bytes instead.");
    }
    return encoded;
  }
}
