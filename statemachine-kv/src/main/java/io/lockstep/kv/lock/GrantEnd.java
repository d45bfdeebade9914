package io.lockstep.kv.lock;

/** How a grant ended. The codes are part of the snapshot format: never renumber them. */
public enum GrantEnd {
  /** The holder released it. */
  RELEASED(0),
  /** Its lease expired. */
  EXPIRED(1),
  /** An operator or a restore ended it by force. */
  FORCED(2),
  /** Its lease was revoked, by the holder or by another client. */
  REVOKED(3);

  private final int code;

  GrantEnd(int code) {
    this.code = code;
  }

  public int code() {
    return code;
  }

  /** Whether the grant ended without a release by its holder. */
  public boolean lost() {
    return this != RELEASED;
  }
}
