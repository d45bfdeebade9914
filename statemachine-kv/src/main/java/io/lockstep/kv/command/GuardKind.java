package io.lockstep.kv.command;

import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/** The kinds of objects whose tokens can guard a write. The order is part of the format. */
public enum GuardKind {
  LOCK(ObjectKind.LOCK),
  ELECTION(ObjectKind.ELECTION),
  SEMAPHORE(ObjectKind.SEMAPHORE),
  ONCE(ObjectKind.ONCE),
  /** The name of the guard is a {@link ShardName}. */
  SHARD(ObjectKind.SHARD);

  private final ObjectKind object;

  GuardKind(ObjectKind object) {
    this.object = object;
  }

  /** The kind of object that a client must be allowed to read. */
  public ObjectKind object() {
    return object;
  }

  /** The name in the table of locks; null for claims and shards, which have their own tables. */
  public @Nullable LockName lockName(Bytes name) {
    return switch (this) {
      case LOCK -> LockName.lock(name);
      case ELECTION -> LockName.election(name);
      case SEMAPHORE -> LockName.semaphore(name);
      case ONCE, SHARD -> null;
    };
  }
}
