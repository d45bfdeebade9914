package io.lockstep.kv.command;

/**
 * Determines which requests are refused first under load. Each priority has a share of the maximum
 * number of outstanding requests, in sixteenths. A request is refused if the outstanding requests
 * of all priorities exceed the share of its own priority. The codes are part of the peer protocol
 * and must never change.
 */
public enum RequestPriority {
  /** Renews, releases or confirms something that a client has. */
  RENEW(0, /* share= */ 16, /* growsState= */ false),
  /** Creates a lease or acquires a lock. */
  ACQUIRE(1, /* share= */ 15, /* growsState= */ true),
  /** Removes keys. */
  REMOVE(2, /* share= */ 14, /* growsState= */ false),
  /** Writes keys. */
  WRITE(3, /* share= */ 14, /* growsState= */ true),
  /**
   * Internal commands, and those that an operator needs when the cluster is full, such as a new
   * quota.
   */
  SERVICE(4, /* share= */ 16, /* growsState= */ false),
  /** Takes ids of a sequence, or a worker id. */
  IDS(5, /* share= */ 14, /* growsState= */ true);

  private static final int WHOLE = 16;

  private final int code;
  private final int share;
  private final boolean growsState;

  RequestPriority(int code, int share, boolean growsState) {
    this.code = code;
    this.share = share;
    this.growsState = growsState;
  }

  /** The priority with this code; throws {@link IllegalArgumentException} if it is unknown. */
  public static RequestPriority ofCode(int code) {
    for (RequestPriority priority : values()) {
      if (priority.code == code) {
        return priority;
      }
    }
    throw new IllegalArgumentException("unknown request priority " + code);
  }

  public int code() {
    return code;
  }

  /**
   * The limit for admitting a request of this priority. It counts the outstanding requests of all
   * priorities, including the new one.
   */
  public int limit(int outstandingMax) {
    return (int) ((long) outstandingMax * share / WHOLE);
  }

  /**
   * Whether such a request may grow the state. If so, it is refused while the leader's log disk has
   * only its reserve left, and while the leader commits nothing.
   */
  public boolean growsState() {
    return growsState;
  }
}
