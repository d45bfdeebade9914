package io.lockstep.kv.key;

import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/** Finds a delimiter in keys in linear time, with the algorithm of Knuth, Morris and Pratt. */
final class Delimiter {
  private final Bytes text;

  /** For each length of a partial match, the length of the next shorter one. */
  private final int[] fallback;

  Delimiter(Bytes text) {
    this.text = text;
    this.fallback = new int[text.length() + 1];
    for (int i = 1; i < text.length(); i++) {
      fallback[i + 1] = extend(fallback[i], text.at(i));
    }
  }

  /**
   * The part of {@code key} up to and including the first delimiter after {@code prefix}; null if
   * there is no such delimiter.
   */
  @Nullable Bytes commonPrefix(Bytes key, Bytes prefix) {
    if (text.isEmpty() || !key.startsWith(prefix)) {
      return null;
    }
    int matched = 0;
    for (int i = prefix.length(); i < key.length(); i++) {
      matched = extend(matched, key.at(i));
      if (matched == text.length()) {
        return key.slice(0, i + 1);
      }
    }
    return null;
  }

  private int extend(int matched, byte next) {
    int length = matched;
    while (length > 0 && text.at(length) != next) {
      length = fallback[length];
    }
    return text.at(length) == next ? length + 1 : 0;
  }
}
