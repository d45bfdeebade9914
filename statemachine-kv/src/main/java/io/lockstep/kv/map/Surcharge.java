package io.lockstep.kv.map;

/**
 * The memory that the weights of the first six levels omit. Tables count it at every level, and the
 * quota includes it from level 7 on.
 */
public final class Surcharge {
  private Surcharge() {}

  /** One character beyond Latin-1 makes Java store each character of a text in two bytes. */
  public static long of(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) > 0xff) {
        return text.length();
      }
    }
    return 0;
  }
}
