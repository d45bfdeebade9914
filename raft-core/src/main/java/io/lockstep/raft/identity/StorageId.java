package io.lockstep.raft.identity;

import java.util.HexFormat;
import java.util.random.RandomGenerator;

/**
 * The id of a data directory: 128 random bits, generated when the directory is created. If a node
 * returns with another storage id, it has lost its data, including the votes that it granted.
 *
 * @param text 32 lower-case hexadecimal digits
 */
public record StorageId(String text) implements Comparable<StorageId> {
  private static final int BYTES = 16;

  public StorageId {
    if (!HexText.isHex(text, 2 * BYTES)) {
      throw new IllegalArgumentException(
          "a storage id is 32 lower-case hexadecimal digits, not '" + text + "'");
    }
  }

  /**
   * Generates a random id. {@code source} must be a {@code SecureRandom}, except in simulations.
   */
  public static StorageId generate(RandomGenerator source) {
    byte[] bits = new byte[BYTES];
    source.nextBytes(bits);
    return new StorageId(HexFormat.of().formatHex(bits));
  }

  @Override
  public int compareTo(StorageId other) {
    return text.compareTo(other.text);
  }

  @Override
  public String toString() {
    return text;
  }
}
