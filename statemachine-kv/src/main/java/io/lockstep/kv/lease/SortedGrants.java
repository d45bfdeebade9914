package io.lockstep.kv.lease;

import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.kv.map.MapCursor.Entry;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.kv.map.OrderedMapBuilder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Shared grants of one lock, sorted by time. Immutable.
 *
 * @param grants the holders, by the time at which their grants expire
 * @param delays the holders whose grants have a lock delay, by the time at which that delay would
 *     end after an expiry
 */
record SortedGrants(OrderedMap<Expiry, LeaseId> grants, OrderedMap<Expiry, LeaseId> delays) {
  private static final OrderedMap<Expiry, LeaseId> NO_LEASES =
      OrderedMap.natural((expiry, lease) -> 0);

  /** No grants. */
  static final SortedGrants NONE = new SortedGrants(NO_LEASES, NO_LEASES);

  /** Less than every ticket. */
  private static final TicketId FIRST_TICKET = new TicketId(0, Long.MIN_VALUE);

  /**
   * The cluster time at which a grant expires, or at which the lock delay after that expiry ends.
   * Grants with the same time are in the order of their tickets.
   */
  record Expiry(long millis, TicketId ticket) implements Comparable<Expiry> {
    static Expiry of(long deadlineMillis, SharedGrant grant) {
      return new Expiry(deadlineMillis, grant.ticket());
    }

    static Expiry ofDelay(long deadlineMillis, SharedGrant grant) {
      return of(deadlineMillis + grant.request().delayMillis(), grant);
    }

    @Override
    public int compareTo(Expiry other) {
      int order = Long.compare(millis, other.millis);
      return order != 0 ? order : ticket.compareTo(other.ticket);
    }
  }

  /**
   * Sorts the grants of one lock.
   *
   * @param deadlines contains the deadline of each lease in {@code byLease}
   */
  static SortedGrants of(
      OrderedMap<LeaseId, SharedGrant> byLease, OrderedMap<LeaseId, Long> deadlines) {
    List<Entry<Expiry, LeaseId>> grants = new ArrayList<>(byLease.size());
    List<Entry<Expiry, LeaseId>> delays = new ArrayList<>();
    for (var held : byLease) {
      long deadline = deadlines.require(held.key());
      grants.add(new Entry<>(Expiry.of(deadline, held.value()), held.key()));
      if (held.value().request().delayMillis() > 0) {
        delays.add(new Entry<>(Expiry.ofDelay(deadline, held.value()), held.key()));
      }
    }
    return new SortedGrants(sort(grants), sort(delays));
  }

  private static OrderedMap<Expiry, LeaseId> sort(List<Entry<Expiry, LeaseId>> entries) {
    entries.sort(Comparator.comparing(Entry::key));
    OrderedMapBuilder<Expiry, LeaseId> map = NO_LEASES.builder();
    entries.forEach(entry -> map.add(entry.key(), entry.value()));
    return map.build();
  }

  SortedGrants with(Lease lease, SharedGrant grant) {
    long deadline = lease.deadlineMillis();
    return new SortedGrants(
        grants.put(Expiry.of(deadline, grant), lease.id()),
        grant.request().delayMillis() == 0
            ? delays
            : delays.put(Expiry.ofDelay(deadline, grant), lease.id()));
  }

  SortedGrants without(Lease lease, SharedGrant grant) {
    long deadline = lease.deadlineMillis();
    return new SortedGrants(
        grants.remove(Expiry.of(deadline, grant)),
        grant.request().delayMillis() == 0
            ? delays
            : delays.remove(Expiry.ofDelay(deadline, grant)));
  }

  /** The time at which the last grant expires; 0 if there is none. */
  long lastMillis() {
    Expiry last = grants.lastKey();
    return last == null ? 0 : last.millis();
  }

  /** The time at which the last lock delay ends; 0 if no grant has a delay. */
  long lastDelayMillis() {
    Expiry last = delays.lastKey();
    return last == null ? 0 : last.millis();
  }

  /** A cursor over the grants that expire at {@code millis} or later. */
  MapCursor<Expiry, LeaseId> from(long millis) {
    return grants.startingAt(new Expiry(millis, FIRST_TICKET)).cursor();
  }

  /** Merges two cursors over grants. Owned by one thread. */
  static final class Merge implements SharedGrantExpiries.Holders {
    private final MapCursor<Expiry, LeaseId> left;
    private final MapCursor<Expiry, LeaseId> right;
    private @Nullable Entry<Expiry, LeaseId> nextLeft;
    private @Nullable Entry<Expiry, LeaseId> nextRight;

    Merge(MapCursor<Expiry, LeaseId> left, MapCursor<Expiry, LeaseId> right) {
      this.left = left;
      this.right = right;
      nextLeft = left.next();
      nextRight = right.next();
    }

    @Override
    public @Nullable LeaseId next() {
      Entry<Expiry, LeaseId> next;
      if (nextRight == null || nextLeft != null && nextLeft.key().compareTo(nextRight.key()) < 0) {
        next = nextLeft;
        nextLeft = left.next();
      } else {
        next = nextRight;
        nextRight = right.next();
      }
      return next == null ? null : next.value();
    }
  }
}
