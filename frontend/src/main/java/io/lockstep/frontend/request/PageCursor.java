package io.lockstep.frontend.request;

import io.lockstep.raft.bytes.Bytes;
import java.util.Base64;

/**
 * Encodes the position of the next page of a range. A response returns this cursor in the field
 * {@code next}, and the client sends it back in the parameter {@code after}. If a key has only
 * characters that every client sends unchanged, the cursor is the key itself. Any other key is
 * encoded in base64, because clients differ in how they write spaces, plus signs and non-ASCII
 * characters in a query.
 */
public final class PageCursor {
  /** Marks an encoded key. */
  private static final Bytes PREFIX = Bytes.utf8("-b64-");

  private static final String PLAIN_PUNCTUATION = "-._~/:@,";

  private PageCursor() {}

  /** The cursor of {@code key}. */
  public static String of(Bytes key) {
    if (isPlain(key)) {
      return key.utf8();
    }
    return PREFIX.utf8() + Base64.getUrlEncoder().withoutPadding().encodeToString(key.toArray());
  }

  /**
   * Decodes a cursor into its key. Returns {@code after} unchanged if it is not an encoding that
   * {@link #of} produces.
   */
  public static Bytes keyOf(Bytes after) {
    if (!after.startsWith(PREFIX)) {
      return after;
    }
    try {
      byte[] encoded = after.slice(PREFIX.length(), after.length()).toArray();
      Bytes key = Bytes.wrap(Base64.getUrlDecoder().decode(encoded));
      return Bytes.utf8(of(key)).equals(after) ? key : after;
    } catch (IllegalArgumentException e) {
      return after;
    }
  }

  private static boolean isPlain(Bytes key) {
    for (int i = 0; i < key.length(); i++) {
      char c = (char) (key.at(i) & 0xff);
      boolean alphanumeric = c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9';
      if (!alphanumeric && PLAIN_PUNCTUATION.indexOf(c) < 0) {
        return false;
      }
    }
    return !key.startsWith(PREFIX);
  }
}
