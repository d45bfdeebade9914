package io.lockstep.kv.access;

import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.map.Digest;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.kv.quota.QuotaTable;
import io.lockstep.kv.quota.TicketOwners;
import io.lockstep.kv.quota.UserCounts;

/**
 * The access control state: users, roles, quotas, and the owners of leases and tickets. Immutable.
 *
 * @param leaseOwners the owners of the live leases, and of the leases that waiters will get with
 *     their locks. A lease without an entry has no owner
 * @param leaseCounts the number of entries of each user in {@code leaseOwners}
 */
public record AccessState(
    AccessTable table,
    OrderedMap<LeaseId, String> leaseOwners,
    UserCounts leaseCounts,
    TicketOwners tickets,
    QuotaTable quotas) {
  /** No users, no roles and no leases. */
  public static final AccessState EMPTY =
      new AccessState(
          AccessTable.EMPTY,
          OrderedMap.natural(
              (lease, user) -> new Digest(lease.index()).add(lease.nonce()).add(user).value()),
          UserCounts.ZERO,
          TicketOwners.EMPTY,
          QuotaTable.EMPTY);

  public AccessState with(AccessTable changed) {
    return new AccessState(changed, leaseOwners, leaseCounts, tickets, quotas);
  }

  public AccessState with(TicketOwners changed) {
    return new AccessState(table, leaseOwners, leaseCounts, changed, quotas);
  }

  public AccessState with(QuotaTable changed) {
    return new AccessState(table, leaseOwners, leaseCounts, tickets, changed);
  }

  /** Records {@code user} as the owner of {@code lease}. */
  public AccessState withOwner(LeaseId lease, String user) {
    UserCounts counts = withoutLease(lease).leaseCounts.plus(user, 1);
    return new AccessState(table, leaseOwners.put(lease, user), counts, tickets, quotas);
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
    String user = leaseOwners.get(lease);
    return user == null
        ? this
        : new AccessState(
            table, leaseOwners.remove(lease), leaseCounts.plus(user, -1), tickets, quotas);
  }

  /** Removes the owner of a ticket that ends. All locks of a ticket end in the same entry. */
  public AccessState withoutTicket(TicketId ticket) {
    return tickets.owners().isEmpty() ? this : with(tickets.without(ticket));
  }

  /**
   * Whether access control was never changed and nothing has an owner or a quota. This is always
   * true at the first cluster level.
   */
  public boolean isEmpty() {
    return table.version() == 0 && leaseOwners.isEmpty() && !hasThirdLevelState();
  }

  public long digest() {
    Digest digest = new Digest(table.digest()).add(leaseOwners.digest());
    if (hasThirdLevelState()) {
      digest.add(tickets.owners().digest()).add(quotas.digest());
    }
    return digest.value();
  }

  private boolean hasThirdLevelState() {
    return !tickets.owners().isEmpty() || !quotas.isEmpty();
  }
}
