package io.lockstep.kv.access;

import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.map.Digest;
import io.lockstep.kv.map.OrderedMap;

/**
 * The access control state: users, roles and the owners of leases. Immutable.
 *
 * @param leaseOwners the owners of the live leases, and of the leases that waiters will get with
 *     their locks. A lease without an entry has no owner
 */
public record AccessState(AccessTable table, OrderedMap<LeaseId, String> leaseOwners) {
  /** No users, no roles and no leases. */
  public static final AccessState EMPTY =
      new AccessState(
          AccessTable.EMPTY,
          OrderedMap.natural(
              (lease, user) -> new Digest(lease.index()).add(lease.nonce()).add(user).value()));

  public AccessState with(AccessTable changed) {
    return new AccessState(changed, leaseOwners);
  }

  /** Records {@code user} as the owner of {@code lease}. */
  public AccessState withOwner(LeaseId lease, String user) {
    return new AccessState(table, leaseOwners.put(lease, user));
  }

  /**
   * The user to remember for a grant of {@code lease} that ends; empty if the lease has no owner,
   * and below {@link Level#THIRD}.
   */
  public String pastUser(LeaseId lease, int level) {
    String owner = level >= Level.THIRD ? leaseOwners.get(lease) : null;
    return owner == null ? "" : owner.intern();
  }

  /** Removes the owner of a lease that has ended. */
  public AccessState withoutLease(LeaseId lease) {
    return leaseOwners.isEmpty() ? this : new AccessState(table, leaseOwners.remove(lease));
  }

  /**
   * Whether access control was never changed and no lease has an owner. This is always true at the
   * first cluster level.
   */
  public boolean isEmpty() {
    return table.version() == 0 && leaseOwners.isEmpty();
  }

  public long digest() {
    return new Digest(table.digest()).add(leaseOwners.digest()).value();
  }
}
