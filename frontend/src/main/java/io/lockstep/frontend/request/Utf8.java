package io.lockstep.frontend.request;

import io.lockstep.raft.bytes.Bytes;

/** Checks whether bytes are UTF-8 text (RFC 3629: in the shortest form, without surrogates). */
public final class Utf8 {
  private static final long HIGH_BITS = 0x8080808080808080L;

  /** The range of a continuation byte. Some lead bytes narrow it for the first one. */
  private static final int TAIL_MIN = 0x80;

  private static final int TAIL_MAX = 0xbf;

  private Utf8() {}

  /** Whether {@code bytes} are valid UTF-8. A character may span two of their pieces. */
  public static boolean valid(Bytes bytes) {
    int tailBytes = 0;
    int lead = 0;
    for (Bytes piece : bytes.pieces()) {
      int length = piece.length();
      for (int at = 0; at < length; ) {
        int next = piece.at(at++) & 0xff;
        if (tailBytes > 0) {
          tailBytes = mayFollow(lead, next) ? tailBytes - 1 : -1;
          lead = 0;
        } else if (next < TAIL_MIN) {
          at = skipAsciiWords(piece, at);
        } else {
          tailBytes = continuationBytes(next);
          lead = next;
        }
        if (tailBytes < 0) {
          return false;
        }
      }
    }
    return tailBytes == 0;
  }

  /** Skips the words of eight bytes that are all ASCII. */
  private static int skipAsciiWords(Bytes piece, int from) {
    int last = piece.length() - Long.BYTES;
    int at = from;
    while (at <= last && (piece.longAt(at) & HIGH_BITS) == 0) {
      at += Long.BYTES;
    }
    return at;
  }

  /** Whether {@code text} can be encoded in UTF-8: every surrogate in it is part of a pair. */
  public static boolean encodable(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (Character.isSurrogate(c)) {
        i++;
        if (i == text.length() || !Character.isSurrogatePair(c, text.charAt(i))) {
          return false;
        }
      }
    }
    return true;
  }

  /** The text with control characters replaced, for use in messages. */
  public static String printable(String text) {
    StringBuilder printable = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      printable.append(c < 0x20 || c == 0x7f ? '?' : c);
    }
    return printable.toString();
  }

  private static int continuationBytes(int lead) {
    if (lead >= 0xc2 && lead <= 0xdf) {
      return 1;
    }
    if (lead >= 0xe0 && lead <= 0xef) {
      return 2;
    }
    return lead >= 0xf0 && lead <= 0xf4 ? 3 : -1;
  }

  /** Checks a continuation byte. {@code lead} is the byte before it, or 0 for a later one. */
  private static boolean mayFollow(int lead, int next) {
    int least = lead == 0xe0 ? 0xa0 : lead == 0xf0 ? 0x90 : TAIL_MIN;
    int most = lead == 0xed ? 0x9f : lead == 0xf4 ? 0x8f : TAIL_MAX;
    return next >= least && next <= most;
  }
}
