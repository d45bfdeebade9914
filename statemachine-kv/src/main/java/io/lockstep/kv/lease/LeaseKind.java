package io.lockstep.kv.lease;

/** The purpose of a lease. The codes are part of the snapshot format: never renumber them. */
public enum LeaseKind {
  /** A general-purpose lease. Clients can attach anything to it. */
  PLAIN(0),
  /** A lease created for one grant of a lock. It ends when the lock is released. */
  OF_LOCK(1),
  /**
   * A lease created for one key by a put with a TTL. It ends as soon as nothing is attached to it.
   */
  OF_KEY(2),
  /**
   * A lease of the kind {@link #OF_LOCK} whose grant is released at its deadline. Renewals do not
   * change it. Exists from the third level on.
   */
  RELEASING(3),
  /** The lease of a worker in a group of shards. Exists from the fourth level on. */
  OF_WORKER(4),
  /** The lease of a worker that an operator has removed. Renewals do not change it. */
  OF_REMOVED_WORKER(5),
  /**
   * The deadline of a ZooKeeper session. No command for leases finds it. Exists from the fifth
   * level on.
   */
  OF_SESSION(6),
  /** The deadline of a session that an operator has removed. */
  OF_REMOVED_SESSION(7);

  private final int code;

  LeaseKind(int code) {
    this.code = code;
  }

  public int code() {
    return code;
  }
}
