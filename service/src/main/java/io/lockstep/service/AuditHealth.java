package io.lockstep.service;

/** The state of a member's audit log. The codes are part of the peer protocol. */
public enum AuditHealth {
  /** The member writes its lines, or has no audit log. */
  WRITING(0),
  /** The last write has failed, and the lines wait in memory. */
  FAILING(1),
  /** So many lines wait that the member refuses writes, except renewals and releases. */
  FULL(2);

  final int code;

  AuditHealth(int code) {
    this.code = code;
  }

  /** An unknown code is from a later version, and counts as {@link #WRITING}. */
  static AuditHealth ofCode(int code) {
    for (AuditHealth health : values()) {
      if (health.code == code) {
        return health;
      }
    }
    return WRITING;
  }
}
