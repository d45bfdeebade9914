package io.lockstep.kv.command;

import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/** The kinds of objects whose tokens can guard a write. The order is part of the format. */
public enum GuardKind {
  LOCK(ObjectKind.LOCK),
  ELECTION(ObjectKind.ELECTION),
  SEMAPHORE(ObjectKind.SEMAPHORE),
  ONCE(ObjectKind.ONCE);

  private final ObjectKind object;

  GuardKind(ObjectKind object) {
    this.object = object;
  }

  /** The kind of object that a client must be allowed to read. */
  public ObjectKind object() {
    return object;
  }

  /** The name in the table of locks; null for {@link #ONCE}, whose claims are not locks. */
  public @Nullable LockName lockName(Bytes name) {
    return switch (this) {
      case LOCK -> LockName.lock(name);
      case ELECTION -> LockName.election(name);
      case SEMAPHORE -> LockName.semaphore(name);
      case ONCE -> null;
    };
  }
}
