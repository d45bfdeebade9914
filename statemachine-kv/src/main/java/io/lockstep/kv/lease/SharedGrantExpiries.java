package io.lockstep.kv.lease;

import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.map.OrderedMap;
import org.jspecify.annotations.Nullable;

/**
 * An index of the times at which shared locks and permits expire unless their holders renew their
 * leases. It is computed from the leases alone, so the state digest and snapshots do not contain
 * it. Immutable, except for a cache.
 *
 * <p>A renewal changes the time of all grants of a lease. So the index keeps only the grants of
 * small leases sorted. It stores the deadline of a large lease once, and a query sorts the large
 * holders of its lock. A renewal, a grant and a release therefore take O(log n), no matter how many
 * locks the lease holds.
 */
public final class SharedGrantExpiries {
  /** A lease with more shared grants than this is large. */
  static final int SMALL_LEASE_GRANTS_MAX = 8;

  /** No shared locks. */
  static final SharedGrantExpiries NONE =
      new SharedGrantExpiries(
          OrderedMap.natural((name, holders) -> 0),
          new Deadlines(OrderedMap.natural((lease, deadline) -> 0)));

  private static final GrantsOfLock NO_GRANTS =
      new GrantsOfLock(
          SortedGrants.NONE, new LargeHolders(OrderedMap.natural((lease, grant) -> 0)));

  /** A cursor over the leases that share a lock. */
  public interface Holders {
    /** The next lease, or null at the end. */
    @Nullable LeaseId next();
  }

  /**
   * The deadlines of the large leases.
   *
   * @param version identifies these deadlines, so that a cache need not keep the old map in memory
   */
  private record Deadlines(OrderedMap<LeaseId, Long> byLease, Object version) {
    Deadlines(OrderedMap<LeaseId, Long> byLease) {
      this(byLease, new Object());
    }
  }

  /** The shared grants of one lock. */
  private record GrantsOfLock(SortedGrants small, LargeHolders large) {}

  /** The grants of one lock that large leases hold. */
  private static final class LargeHolders {
    private record Cached(Object version, SortedGrants sorted) {}

    private final OrderedMap<LeaseId, SharedGrant> grants;

    /**
     * The result of the last sort. One entry can query a lock many times, for example when many
     * waits time out. Any thread may replace it.
     */
    private volatile @Nullable Cached cached;

    LargeHolders(OrderedMap<LeaseId, SharedGrant> grants) {
      this.grants = grants;
    }

    @SuppressWarnings("ReferenceEquality") // A version is only an identity.
    SortedGrants sorted(Deadlines deadlines) {
      if (grants.isEmpty()) {
        return SortedGrants.NONE;
      }
      Cached last = cached;
      if (last == null || last.version() != deadlines.version()) {
        last = new Cached(deadlines.version(), SortedGrants.of(grants, deadlines.byLease()));
        cached = last;
      }
      return last.sorted();
    }
  }

  private final OrderedMap<LockName, GrantsOfLock> byLock;
  private final Deadlines deadlines;

  private SharedGrantExpiries(OrderedMap<LockName, GrantsOfLock> byLock, Deadlines deadlines) {
    this.byLock = byLock;
    this.deadlines = deadlines;
  }

  /** The leases that share {@code lock}, in the order in which their grants expire. */
  public Holders of(LockName lock) {
    GrantsOfLock grants = grantsOf(lock);
    return new SortedGrants.Merge(grants.small.from(0), grants.large.sorted(deadlines).from(0));
  }

  /**
   * The lease whose grant of {@code lock} expires last; null if no lease shares the lock. If
   * several grants expire at that time, returns the lease with the oldest ticket.
   */
  public @Nullable LeaseId last(LockName lock) {
    GrantsOfLock grants = grantsOf(lock);
    SortedGrants large = grants.large.sorted(deadlines);
    long last = Math.max(grants.small.lastMillis(), large.lastMillis());
    return new SortedGrants.Merge(grants.small.from(last), large.from(last)).next();
  }

  /**
   * The cluster time at which the last lock delay ends if no holder renews its lease; 0 if no grant
   * has a delay.
   */
  public long lastDelayMillis(LockName lock) {
    GrantsOfLock grants = grantsOf(lock);
    return Math.max(
        grants.small.lastDelayMillis(), grants.large.sorted(deadlines).lastDelayMillis());
  }

  /**
   * Identifies the large holders of a lock and their deadlines. Equal inputs need only one sort.
   */
  record SortInput(Object holders, Object version, int size) {}

  SortInput sortInput(LockName lock) {
    LargeHolders large = grantsOf(lock).large;
    return new SortInput(large, deadlines.version(), large.grants.size());
  }

  private GrantsOfLock grantsOf(LockName lock) {
    GrantsOfLock grants = byLock.get(lock);
    return grants == null ? NO_GRANTS : grants;
  }

  private static boolean isLarge(Lease lease) {
    return lease.shared().size() > SMALL_LEASE_GRANTS_MAX;
  }

  /** Returns the index after the deadline of a lease has changed. */
  SharedGrantExpiries renewed(Lease before, Lease after) {
    return isLarge(after) ? withDeadline(after) : withoutLease(before).withLease(after);
  }

  /** Returns the index after a lease has got or lost {@code lock}. */
  SharedGrantExpiries lockChanged(Lease before, Lease after, LockName lock) {
    if (isLarge(before) != isLarge(after)) {
      return withoutLease(before).withLease(after);
    }
    SharedGrant lost = before.shared().get(lock);
    SharedGrant got = after.shared().get(lock);
    SharedGrantExpiries changed = lost == null ? this : withoutGrant(lock, before, lost);
    return got == null ? changed : changed.withGrant(lock, after, got);
  }

  /** Adds all shared grants of a lease. */
  SharedGrantExpiries withLease(Lease lease) {
    if (lease.shared().isEmpty()) {
      return this;
    }
    SharedGrantExpiries changed = isLarge(lease) ? withDeadline(lease) : this;
    for (var grant : lease.shared()) {
      changed = changed.withGrant(grant.key(), lease, grant.value());
    }
    return changed;
  }

  /** Removes all shared grants of a lease. */
  SharedGrantExpiries withoutLease(Lease lease) {
    if (lease.shared().isEmpty()) {
      return this;
    }
    SharedGrantExpiries changed =
        isLarge(lease)
            ? new SharedGrantExpiries(byLock, new Deadlines(deadlines.byLease.remove(lease.id())))
            : this;
    for (var grant : lease.shared()) {
      changed = changed.withoutGrant(grant.key(), lease, grant.value());
    }
    return changed;
  }

  private SharedGrantExpiries withDeadline(Lease lease) {
    return new SharedGrantExpiries(
        byLock, new Deadlines(deadlines.byLease.put(lease.id(), lease.deadlineMillis())));
  }

  private SharedGrantExpiries withGrant(LockName lock, Lease lease, SharedGrant grant) {
    GrantsOfLock old = grantsOf(lock);
    return isLarge(lease)
        ? with(lock, old.small, new LargeHolders(old.large.grants.put(lease.id(), grant)))
        : with(lock, old.small.with(lease, grant), old.large);
  }

  private SharedGrantExpiries withoutGrant(LockName lock, Lease lease, SharedGrant grant) {
    GrantsOfLock old = grantsOf(lock);
    return isLarge(lease)
        ? with(lock, old.small, new LargeHolders(old.large.grants.remove(lease.id())))
        : with(lock, old.small.without(lease, grant), old.large);
  }

  private SharedGrantExpiries with(LockName lock, SortedGrants small, LargeHolders large) {
    boolean unheld = small.grants().isEmpty() && large.grants.isEmpty();
    return new SharedGrantExpiries(
        unheld ? byLock.remove(lock) : byLock.put(lock, new GrantsOfLock(small, large)), deadlines);
  }
}
