package io.lockstep.kv.lease;

import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.kv.map.MapCursor.Entry;
import io.lockstep.kv.map.OrderedMap;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * An index of the times at which shared locks and permits expire unless their holders renew their
 * leases. It is sorted by lock, then by time. It is computed from the leases alone, so the state
 * digest and snapshots do not contain it. Immutable; each change takes O(log n).
 */
public final class SharedGrantExpiries {
  /** No shared locks. */
  static final SharedGrantExpiries NONE =
      new SharedGrantExpiries(OrderedMap.natural((name, expiries) -> 0));

  private static final OrderedMap<Expiry, LeaseId> NO_LEASES =
      OrderedMap.natural((expiry, lease) -> 0);
  private static final LockExpiries NO_EXPIRIES = new LockExpiries(NO_LEASES, NO_LEASES);

  /** Less than every ticket. */
  private static final TicketId FIRST_TICKET = new TicketId(0, Long.MIN_VALUE);

  /**
   * The cluster time at which a grant expires, or at which the lock delay after that expiry ends.
   * Grants with the same time are in the order of their tickets.
   */
  private record Expiry(long millis, TicketId ticket) implements Comparable<Expiry> {
    private static final Comparator<Expiry> ORDER =
        Comparator.comparingLong(Expiry::millis).thenComparing(Expiry::ticket);

    static Expiry of(Lease lease, SharedGrant grant) {
      return new Expiry(lease.deadlineMillis(), grant.ticket());
    }

    static Expiry ofDelay(Lease lease, SharedGrant grant) {
      return new Expiry(lease.deadlineMillis() + grant.request().delayMillis(), grant.ticket());
    }

    @Override
    public int compareTo(Expiry other) {
      return ORDER.compare(this, other);
    }
  }

  /**
   * The expiries of one lock.
   *
   * @param grants the holders, by the time at which their grants expire
   * @param delays the holders whose grants have a lock delay, sorted by the time at which that
   *     delay would end after an expiry
   */
  private record LockExpiries(
      OrderedMap<Expiry, LeaseId> grants, OrderedMap<Expiry, LeaseId> delays) {}

  private final OrderedMap<LockName, LockExpiries> byLock;

  private SharedGrantExpiries(OrderedMap<LockName, LockExpiries> byLock) {
    this.byLock = byLock;
  }

  /**
   * A cursor over the leases that share {@code lock}, in the order in which their grants expire.
   */
  public MapCursor<?, LeaseId> of(LockName lock) {
    return expiriesOf(lock).grants.cursor();
  }

  /**
   * The lease whose grant of {@code lock} expires last; null if no lease shares the lock. If
   * several grants expire at that time, returns the lease with the oldest ticket.
   */
  public @Nullable LeaseId last(LockName lock) {
    OrderedMap<Expiry, LeaseId> grants = expiriesOf(lock).grants;
    Expiry last = grants.lastKey();
    return last == null ? null : grants.cursor(new Expiry(last.millis(), FIRST_TICKET)).nextValue();
  }

  /**
   * The cluster time at which the last lock delay ends if no holder renews its lease; 0 if no grant
   * has a delay.
   */
  public long lastDelayMillis(LockName lock) {
    Expiry last = expiriesOf(lock).delays.lastKey();
    return last == null ? 0 : last.millis();
  }

  private LockExpiries expiriesOf(LockName lock) {
    LockExpiries expiries = byLock.get(lock);
    return expiries == null ? NO_EXPIRIES : expiries;
  }

  /**
   * Returns the expiries after a lease has started ({@code before} is null), changed, or ended
   * ({@code after} is null).
   */
  SharedGrantExpiries changed(@Nullable Lease before, @Nullable Lease after) {
    if (before == null || after == null || before.deadlineMillis() != after.deadlineMillis()) {
      return withoutLease(before).withLease(after);
    }
    return before.shared() == after.shared() ? this : changedLocks(before, after);
  }

  private SharedGrantExpiries withoutLease(@Nullable Lease lease) {
    SharedGrantExpiries changed = this;
    if (lease != null && !lease.shared().isEmpty()) {
      var grants = lease.shared().cursor();
      for (var grant = grants.next(); grant != null; grant = grants.next()) {
        changed = changed.without(grant, lease);
      }
    }
    return changed;
  }

  private SharedGrantExpiries withLease(@Nullable Lease lease) {
    SharedGrantExpiries changed = this;
    if (lease != null && !lease.shared().isEmpty()) {
      var grants = lease.shared().cursor();
      for (var grant = grants.next(); grant != null; grant = grants.next()) {
        changed = changed.with(grant, lease);
      }
    }
    return changed;
  }

  /** Updates only the shared locks in which two versions of a lease differ. */
  private SharedGrantExpiries changedLocks(Lease before, Lease after) {
    SharedGrantExpiries changed = this;
    var oldGrants = before.shared().cursor();
    var newGrants = after.shared().cursor();
    var oldGrant = oldGrants.next();
    var newGrant = newGrants.next();
    while (oldGrant != null && newGrant != null) {
      if (oldGrant.equals(newGrant)) {
        oldGrant = oldGrants.next();
        newGrant = newGrants.next();
      } else if (oldGrant.key().compareTo(newGrant.key()) <= 0) {
        changed = changed.without(oldGrant, before);
        oldGrant = oldGrants.next();
      } else {
        changed = changed.with(newGrant, after);
        newGrant = newGrants.next();
      }
    }
    for (; oldGrant != null; oldGrant = oldGrants.next()) {
      changed = changed.without(oldGrant, before);
    }
    for (; newGrant != null; newGrant = newGrants.next()) {
      changed = changed.with(newGrant, after);
    }
    return changed;
  }

  private SharedGrantExpiries without(Entry<LockName, SharedGrant> held, Lease lease) {
    LockExpiries expiries = expiriesOf(held.key());
    SharedGrant grant = held.value();
    return with(
        held.key(),
        new LockExpiries(
            expiries.grants.remove(Expiry.of(lease, grant)),
            grant.request().delayMillis() == 0
                ? expiries.delays
                : expiries.delays.remove(Expiry.ofDelay(lease, grant))));
  }

  private SharedGrantExpiries with(Entry<LockName, SharedGrant> held, Lease lease) {
    LockExpiries expiries = expiriesOf(held.key());
    SharedGrant grant = held.value();
    return with(
        held.key(),
        new LockExpiries(
            expiries.grants.put(Expiry.of(lease, grant), lease.id()),
            grant.request().delayMillis() == 0
                ? expiries.delays
                : expiries.delays.put(Expiry.ofDelay(lease, grant), lease.id())));
  }

  private SharedGrantExpiries with(LockName lock, LockExpiries expiries) {
    return new SharedGrantExpiries(
        expiries.grants.isEmpty() ? byLock.remove(lock) : byLock.put(lock, expiries));
  }
}
