package io.lockstep.cli.etcd;

import io.lockstep.cli.common.CommandException;
import io.lockstep.client.Json;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Gives Lockstep the leases of etcd, with their ids. A copy has the TTL that etcd granted, not the
 * remaining time, because its holder relies on that TTL after each later renewal.
 */
final class LeaseCopies {
  /** Lockstep's API for etcd raises a shorter TTL to this many seconds. */
  private static final long TTL_MIN = 2;

  private final Gateway etcd;
  private final Gateway lockstep;
  private final LeaseKeeper keeper;

  /** The leases that were found to have ended in etcd since the last {@link #update}. */
  private final Set<Long> ended = new HashSet<>();

  LeaseCopies(Gateway etcd, Gateway lockstep, LeaseKeeper keeper) {
    this.etcd = etcd;
    this.lockstep = lockstep;
    this.keeper = keeper;
  }

  /**
   * Revokes the copies of the leases that have ended in etcd.
   *
   * @param copyAll whether to copy all other leases, also those without keys
   */
  void update(boolean copyAll) throws InterruptedException {
    ended.clear();
    Set<Long> alive = new HashSet<>();
    for (Json lease : etcd.call("lease/leases", Json.object()).list("leases")) {
      alive.add(Gateway.number(lease, "ID"));
    }
    for (long id : List.copyOf(keeper.ids())) {
      if (!alive.contains(id)) {
        revoke(id);
      }
    }
    if (copyAll) {
      for (long id : alive) {
        copy(id);
      }
    }
  }

  /**
   * Copies a lease unless Lockstep has it. Returns false if it has ended in etcd. 0 is no lease.
   */
  boolean copy(long id) throws InterruptedException {
    if (id == 0 || keeper.ids().contains(id)) {
      return true;
    }
    long ttl = ended.contains(id) ? 0 : grantedTtl(etcd, id);
    if (ttl == 0) {
      ended.add(id);
      return false;
    }
    grant(id, Math.max(ttl, TTL_MIN));
    keeper.add(id, Math.max(ttl, TTL_MIN));
    return true;
  }

  private void grant(long id, long ttl) throws InterruptedException {
    try {
      lockstep.call("lease/grant", message(id).put("TTL", ttl));
    } catch (GatewayException e) {
      if (e.code() == GatewayException.OUT_OF_RANGE) {
        throw CommandException.refused(
            "etcd's lease %x has a TTL of %s s, which is more than Lockstep allows: revoke it, or"
                    .formatted(id, ttl)
                + " move its keys to a shorter lease");
      }
      if (e.code() != GatewayException.FAILED_PRECONDITION) {
        throw e;
      }
      // An earlier import or an earlier attempt has granted the lease.
      long existing = grantedTtl(lockstep, id);
      if (existing == 0) {
        lockstep.call("lease/grant", message(id).put("TTL", ttl));
      } else if (existing != ttl) {
        throw CommandException.refused(
            "Lockstep has a lease %x with another TTL than etcd's: revoke one of them"
                .formatted(id));
      }
    }
  }

  private void revoke(long id) throws InterruptedException {
    keeper.remove(id);
    try {
      lockstep.call("lease/revoke", message(id));
    } catch (GatewayException e) {
      if (e.code() != GatewayException.NOT_FOUND) {
        throw e;
      }
    }
  }

  /** Returns 0 if the lease does not exist. */
  private static long grantedTtl(Gateway gateway, long id) throws InterruptedException {
    return Gateway.number(gateway.call("lease/timetolive", message(id)), "grantedTTL");
  }

  private static Json message(long id) {
    return Json.object().put("ID", Long.toString(id));
  }
}
