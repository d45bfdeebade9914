package io.lockstep.frontend.request;

import io.lockstep.raft.bytes.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Decodes parts of a raw request target. {@code %XX} becomes one byte. A non-ASCII character stands
 * for one byte that the client sent without encoding. A plus sign is literal in a path, but means a
 * space in a query, as in HTML forms. The result is neither decoded again nor normalized.
 */
final class PercentDecoding {
  private PercentDecoding() {}

  /** Decodes a part of a path. */
  static Bytes bytes(String raw, int from, int end) {
    return bytes(raw, from, end, '+');
  }

  /** Decodes a part of a query. */
  static Bytes queryBytes(String raw, int from, int end) {
    return bytes(raw, from, end, ' ');
  }

  private static Bytes bytes(String raw, int from, int end, char plus) {
    byte[] decoded = new byte[end - from];
    int size = 0;
    for (int i = from; i < end; i++) {
      char c = raw.charAt(i);
      if (c == '%') {
        decoded[size++] = octet(raw, i, end);
        i += 2;
      } else {
        if (c <= 0x20 || c == 0x7f || c > 0xff || c == '#') {
          throw bad("contains a character that must be percent-encoded");
        }
        decoded[size++] = (byte) (c == '+' ? plus : c);
      }
    }
    return Bytes.wrap(size == decoded.length ? decoded : Arrays.copyOf(decoded, size));
  }

  /** Decodes a part of a path as text. Throws if it is not UTF-8. */
  static String text(String raw, int from, int end) {
    return text(bytes(raw, from, end));
  }

  /** Converts bytes to text. Throws if they are not UTF-8. */
  static String text(Bytes bytes) {
    try {
      ByteBuffer buffer = bytes.asBuffer();
      return StandardCharsets.UTF_8.newDecoder().decode(buffer).toString();
    } catch (CharacterCodingException e) {
      throw bad("contains text that is not UTF-8");
    }
  }

  private static byte octet(String raw, int at, int end) {
    int high = at + 2 < end ? Character.digit(raw.charAt(at + 1), 16) : -1;
    int low = at + 2 < end ? Character.digit(raw.charAt(at + 2), 16) : -1;
    // Character.digit also accepts digits outside ASCII, which are all above 'f'.
    if (high < 0 || low < 0 || raw.charAt(at + 1) > 'f' || raw.charAt(at + 2) > 'f') {
      throw bad(
          "contains a percent sign without two hexadecimal digits: write %25 for a percent sign");
    }
    return (byte) (high << 4 | low);
  }

  private static ProblemException bad(String error) {
    return new ProblemException(ProblemCode.BAD_TARGET, "the request target " + error);
  }
}
