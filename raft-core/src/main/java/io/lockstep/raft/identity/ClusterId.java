package io.lockstep.raft.identity;

import io.lockstep.raft.Invariant;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;
import java.util.HexFormat;
import java.util.TreeSet;

/**
 * The id of a cluster, created at its first start. Members of different clusters never connect.
 *
 * @param text 32 lower-case hexadecimal digits
 */
public record ClusterId(String text) implements Comparable<ClusterId> {
  private static final int BYTES = 16;

  public ClusterId {
    if (!HexText.isHex(text, 2 * BYTES)) {
      throw new IllegalArgumentException(
          "a cluster id is 32 lower-case hexadecimal digits, not '" + text + "'");
    }
  }

  /**
   * Computes the id of the cluster that these data directories form. It is the first half of the
   * SHA-256 of the sorted storage ids, each followed by a line feed. So all founders compute the
   * same id.
   */
  public static ClusterId formedBy(Collection<StorageId> storages) {
    TreeSet<StorageId> sorted = new TreeSet<>(storages);
    Invariant.check(!sorted.isEmpty(), "a cluster has at least one member");
    Invariant.check(sorted.size() == storages.size(), "storage ids are unique");
    MessageDigest digest = sha256();
    for (StorageId storage : sorted) {
      digest.update((storage.text() + '\n').getBytes(StandardCharsets.US_ASCII));
    }
    return new ClusterId(HexFormat.of().formatHex(digest.digest(), 0, BYTES));
  }

  /**
   * Returns the id of a cluster that replaces {@code predecessor}: the first half of this id, and
   * then the first half of that one. So every member and client that knows both ids can compare
   * them, and no file or message needs another field.
   */
  public ClusterId asSuccessorOf(ClusterId predecessor) {
    return new ClusterId(firstHalf() + predecessor.firstHalf());
  }

  /** Whether {@link #asSuccessorOf} has created this id from {@code other}. */
  public boolean succeeds(ClusterId other) {
    return !equals(other) && text.endsWith(other.firstHalf());
  }

  private String firstHalf() {
    return text.substring(0, BYTES);
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  @Override
  public int compareTo(ClusterId other) {
    return text.compareTo(other.text);
  }

  @Override
  public String toString() {
    return text;
  }
}
