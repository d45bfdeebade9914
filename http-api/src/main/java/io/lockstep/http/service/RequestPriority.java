package io.lockstep.http.service;

import io.lockstep.kv.command.Command;

/**
 * Determines which requests are refused first under load. Each priority has a share of the maximum
 * number of outstanding requests, in sixteenths. A request is refused if the outstanding requests
 * of all priorities exceed the share of its own priority. The codes are part of the peer protocol
 * and must never change.
 */
enum RequestPriority {
  /** Renews, releases or confirms something that a client has. */
  RENEW(0, 16, false),
  /** Creates a lease or acquires a lock. */
  ACQUIRE(1, 15, true),
  /** Removes keys. */
  REMOVE(2, 14, false),
  /** Writes keys. */
  WRITE(3, 14, true),
  /**
   * Internal commands, and those that an operator needs when the cluster is full, such as a new
   * quota.
   */
  SERVICE(4, 16, false),
  /** Takes ids of a sequence, or a worker id. */
  IDS(5, 14, true);

  private static final int WHOLE = 16;

  private final int code;
  private final int share;
  private final boolean growsState;

  RequestPriority(int code, int share, boolean growsState) {
    this.code = code;
    this.share = share;
    this.growsState = growsState;
  }

  static RequestPriority of(Command command) {
    return switch (command) {
      case Command.Put put -> WRITE;
      case Command.Delete delete -> REMOVE;
      case Command.DeletePrefix delete -> REMOVE;
      case Command.Add add -> WRITE;
      case Command.Txn txn -> txn.transaction().onlyRemoves() ? REMOVE : WRITE;
      case Command.LeaseGrant grant -> ACQUIRE;
      case Command.NamedLeaseGrant grant -> ACQUIRE;
      case Command.LockAcquire acquire -> ACQUIRE;
      case Command.Renew renew -> RENEW;
      case Command.LeaseRevoke revoke -> RENEW;
      case Command.LockRelease release -> RENEW;
      case Command.CancelWait cancel -> RENEW;
      case Command.ConfirmWaiter confirmation -> RENEW;
      case Command.LockForce force -> RENEW;
      case Command.TakeIds take -> IDS;
      case Command.ReserveIds reserve -> SERVICE;
      case Command.AdvanceFence advance -> WRITE;
      case Command.LeaseWorkerId lease -> IDS;
      case Command.RemovePool remove -> REMOVE;
      case Command.ArriveLatch arrive -> ACQUIRE;
      case Command.RemoveLatch remove -> REMOVE;
      case Command.RemoveOnce remove -> REMOVE;
      case Command.ClaimOnce claim -> ACQUIRE;
      case Command.FinishOnce finish -> RENEW;
      case Command.Proclaim proclaim -> WRITE;
      case Command.Transfer transfer -> RENEW;
      case Command.ServerAlive alive -> SERVICE;
      case Command.ServerGone gone -> SERVICE;
      case Command.AnnounceAddress announce -> SERVICE;
      case Command.PublishKey publish -> SERVICE;
      case Command.Compact compact -> SERVICE;
      case Command.SetLimits limits -> SERVICE;
      case Command.FirstQuota quota -> SERVICE;
      case Command.RaiseLevel raise -> SERVICE;
      case Command.ChangeAccess change -> SERVICE;
    };
  }

  /** The priority with this code; throws {@link IllegalArgumentException} if it is unknown. */
  static RequestPriority ofCode(int code) {
    for (RequestPriority priority : values()) {
      if (priority.code == code) {
        return priority;
      }
    }
    throw new IllegalArgumentException("unknown request priority " + code);
  }

  int code() {
    return code;
  }

  /**
   * The limit for admitting a request of this priority. It counts the outstanding requests of all
   * priorities, including the new one.
   */
  int limit(int outstandingMax) {
    return (int) ((long) outstandingMax * share / WHOLE);
  }

  /**
   * Whether such a request may grow the state. If so, it is refused while the leader's log disk has
   * only its reserve left, and while the leader commits nothing.
   */
  boolean growsState() {
    return growsState;
  }
}
