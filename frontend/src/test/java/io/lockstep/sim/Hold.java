package io.lockstep.sim;

import io.lockstep.kv.command.LeaseId;
import io.lockstep.raft.sim.check.LockSafety;

/** A grant as its holder knows it. */
final class Hold {
  final String lock;
  final long token;
  final LeaseId lease;
  private final String holder;
  private final long requestedAt;
  private final long grantedAt;
  private final boolean shared;
  private long safeUntil;

  /** Creates an exclusive grant. */
  Hold(
      String lock,
      long token,
      LeaseId lease,
      String holder,
      long requestedAt,
      long grantedAt,
      long safeUntil) {
    this(lock, token, lease, holder, requestedAt, grantedAt, safeUntil, false);
  }

  Hold(
      String lock,
      long token,
      LeaseId lease,
      String holder,
      long requestedAt,
      long grantedAt,
      long safeUntil,
      boolean shared) {
    this.lock = lock;
    this.token = token;
    this.lease = lease;
    this.holder = holder;
    this.requestedAt = requestedAt;
    this.grantedAt = grantedAt;
    this.safeUntil = safeUntil;
    this.shared = shared;
  }

  long safeUntil() {
    return safeUntil;
  }

  /** The holder may rely on the grant until then. */
  void safeUntil(long time) {
    safeUntil = Math.max(safeUntil, time);
  }

  /** The holder does not rely on the grant after this time. */
  void endAt(long time) {
    safeUntil = Math.min(safeUntil, time);
  }

  LockSafety.Grant grant() {
    return new LockSafety.Grant(lock, token, holder, requestedAt, grantedAt, safeUntil, shared);
  }
}
