package io.lockstep.kv.command;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The kinds of objects to which a {@link Permission} gives access. The codes are part of the binary
 * formats: never renumber.
 */
public enum ObjectKind {
  KEY(1, true),
  LOCK(2, true),
  SEMAPHORE(3, true),
  ELECTION(4, true),
  SEQUENCE(5, true),
  /** Pools of worker ids. */
  WORKER(6, true),
  FENCE(7, true),
  LATCH(8, true),
  /** Work that is done once in each period. */
  ONCE(9, true),
  LEASE(10, false),
  /** Members, metrics, limits and the history. */
  CLUSTER(11, false),
  BACKUP(12, false),
  /** Users, roles and the {@link AuthMode}. */
  USER(13, false),
  /** Groups of shards. A permission covers the name of the group. */
  SHARD(14, true),
  /** The nodes of ZooKeeper's tree. A name is a path, and a prefix ends with a slash. */
  TREE(15, true);

  private final int code;
  private final boolean named;

  ObjectKind(int code, boolean named) {
    this.code = code;
    this.named = named;
  }

  int code() {
    return code;
  }

  /** Whether a permission can be limited to some names. */
  public boolean isNamed() {
    return named;
  }

  /** The lowest {@link Level} at which a role can have a permission of this kind. */
  public int level() {
    return this == TREE ? Level.FIFTH : this == SHARD ? Level.FOURTH : Level.SECOND;
  }

  /** The name that clients use. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** The kind with this {@link #text}; null if there is none. */
  public static @Nullable ObjectKind ofText(String text) {
    for (ObjectKind kind : values()) {
      if (kind.text().equals(text)) {
        return kind;
      }
    }
    return null;
  }

  /** Returns the object kind that corresponds to a {@link LockKind}. */
  public static ObjectKind of(LockKind kind) {
    return switch (kind) {
      case LOCK -> LOCK;
      case ELECTION -> ELECTION;
      case SEMAPHORE -> SEMAPHORE;
    };
  }
}
