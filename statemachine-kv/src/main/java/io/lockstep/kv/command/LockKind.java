package io.lockstep.kv.command;

/**
 * The kind of a lock. Locks of different kinds are independent, even if they have the same name.
 * The codes are part of the format: never renumber.
 */
public enum LockKind {
  /** One lease holds it, or several in shared mode. */
  LOCK(0),
  /** The holder is the winner and publishes a value. The waiters are the candidates. */
  ELECTION(1),
  /** Several leases can hold it, each with a number of its permits. */
  SEMAPHORE(2);

  private final int code;

  LockKind(int code) {
    this.code = code;
  }

  public int code() {
    return code;
  }
}
