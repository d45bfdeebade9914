package io.lockstep.frontend.request;

import io.lockstep.raft.bytes.Bytes;
import java.util.Base64;

/** Reads base64 in the standard or the URL-safe alphabet, with or without padding. */
public final class Base64Text {
  private Base64Text() {}

  /**
   * The bytes that {@code text} encodes. Whitespace in it is ignored.
   *
   * @throws IllegalArgumentException if the text is not base64
   */
  public static Bytes decode(String text) {
    StringBuilder urlSafe = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      switch (c) {
        case '+' -> urlSafe.append('-');
        case '/' -> urlSafe.append('_');
        case ' ', '\t', '\r', '\n' -> {}
        default -> urlSafe.append(c);
      }
    }
    return Bytes.wrap(Base64.getUrlDecoder().decode(urlSafe.toString()));
  }
}
