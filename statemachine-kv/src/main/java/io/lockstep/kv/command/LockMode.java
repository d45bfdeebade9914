package io.lockstep.kv.command;

/** How a lock is held. The codes are part of the format: never renumber. */
public enum LockMode {
  /** Only one lease holds the lock. */
  EXCLUSIVE(0),
  /** Several leases can hold the lock at once, all in this mode. */
  SHARED(1);

  private final int code;

  LockMode(int code) {
    this.code = code;
  }

  public int code() {
    return code;
  }
}
