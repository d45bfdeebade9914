package io.lockstep.kv.command;

import io.lockstep.kv.map.Digest;
import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The name of a lock, an election or a semaphore. Ordered by kind, then by text.
 *
 * @param text 1 to {@link Limits#NAME_BYTES_MAX} bytes
 */
public record LockName(LockKind kind, Bytes text) implements Comparable<LockName> {
  /** The maximum number of locks that one request can acquire together. */
  public static final int TOGETHER_MAX = 32;

  /** The name of a lock. */
  public static LockName lock(Bytes text) {
    return new LockName(LockKind.LOCK, text);
  }

  /** The name of an election. */
  public static LockName election(Bytes text) {
    return new LockName(LockKind.ELECTION, text);
  }

  /** The name of a semaphore. */
  public static LockName semaphore(Bytes text) {
    return new LockName(LockKind.SEMAPHORE, text);
  }

  /**
   * The least name after the names of this kind that are in {@code range}; null if there is none.
   */
  public @Nullable LockName endOf(KeyRange range) {
    Bytes end = range.end();
    if (end != null) {
      return new LockName(kind, end);
    }
    return switch (kind) {
      case LOCK -> election(Bytes.EMPTY);
      case ELECTION -> semaphore(Bytes.EMPTY);
      case SEMAPHORE -> null;
    };
  }

  /** Adds this name to a digest. */
  public Digest addTo(Digest digest) {
    return digest.add(kind.code()).add(text);
  }

  @Override
  public int compareTo(LockName other) {
    return kind == other.kind ? text.compareTo(other.text) : kind.compareTo(other.kind);
  }
}
