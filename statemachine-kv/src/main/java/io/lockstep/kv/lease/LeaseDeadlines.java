package io.lockstep.kv.lease;

import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.kv.map.OrderedMapBuilder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The live leases in the order in which they expire. Immutable.
 *
 * @param withLocks the leases that hold a lock or wait for one
 */
record LeaseDeadlines(OrderedMap<Due, LeaseId> all, OrderedMap<Due, LeaseId> withLocks) {
  private static final OrderedMap<Due, LeaseId> NO_LEASES = OrderedMap.natural((due, lease) -> 0);

  static final LeaseDeadlines NONE = new LeaseDeadlines(NO_LEASES, NO_LEASES);

  /** The order in which leases expire: by deadline, then by id. */
  record Due(long deadlineMillis, LeaseId id) implements Comparable<Due> {
    static Due of(Lease lease) {
      return new Due(lease.deadlineMillis(), lease.id());
    }

    @Override
    public int compareTo(Due other) {
      int order = Long.compare(deadlineMillis, other.deadlineMillis);
      return order != 0 ? order : id.compareTo(other.id);
    }
  }

  static LeaseDeadlines of(List<Lease> leases) {
    return new LeaseDeadlines(
        sorted(leases), sorted(leases.stream().filter(Lease::mayBlockOthers).toList()));
  }

  private static OrderedMap<Due, LeaseId> sorted(List<Lease> leases) {
    OrderedMapBuilder<Due, LeaseId> map = NO_LEASES.builder();
    leases.stream().map(Due::of).sorted().forEachOrdered(due -> map.add(due, due.id()));
    return map.build();
  }

  /** Adds a lease, or updates it if {@code before} is not null. */
  LeaseDeadlines with(@Nullable Lease before, Lease after) {
    Due due = Due.of(after);
    if (before == null) {
      return new LeaseDeadlines(
          all.put(due, after.id()),
          after.mayBlockOthers() ? withLocks.put(due, after.id()) : withLocks);
    }
    if (before.deadlineMillis() != after.deadlineMillis()) {
      return without(before).with(null, after);
    }
    if (before.mayBlockOthers() == after.mayBlockOthers()) {
      return this;
    }
    return new LeaseDeadlines(
        all, after.mayBlockOthers() ? withLocks.put(due, after.id()) : withLocks.remove(due));
  }

  LeaseDeadlines without(Lease lease) {
    Due due = Due.of(lease);
    return new LeaseDeadlines(all.remove(due), withLocks.remove(due));
  }

  /** The leases that expire after {@code last}. */
  LeaseDeadlines after(Due last) {
    return new LeaseDeadlines(all.from(last).remove(last), withLocks.from(last).remove(last));
  }
}
