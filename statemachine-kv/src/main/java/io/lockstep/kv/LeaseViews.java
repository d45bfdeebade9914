package io.lockstep.kv;

import io.lockstep.kv.access.Rights;
import io.lockstep.kv.apply.Authorization;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.Label;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lease.LeaseKind;
import io.lockstep.kv.lease.LeaseListing;
import io.lockstep.kv.lease.LeasePreview;
import io.lockstep.kv.lease.LeaseView;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Builds the views of leases for {@link KvView}, with the times that remain at {@code
 * latestMillis}.
 */
record LeaseViews(State state, long latestMillis) {
  @Nullable LeaseView lease(LeaseId id, int keysMax, @Nullable Authorization reader) {
    Lease lease = state.leases().get(id);
    if (lease == null) {
      return null;
    }
    if (keysMax == 0) {
      return view(lease, reader, List.of(), List.of(), List.of());
    }
    Rights rights = reader == null || reader.seesAllOf(lease) ? null : reader.rights();
    Predicate<LockName> readable = readableLocks(rights);
    return view(
        lease,
        reader,
        names(lease.keys(), keysMax, readableKeys(rights)),
        names(lease.locks(), Integer.MAX_VALUE, readable),
        names(lease.waitingFor(), Integer.MAX_VALUE, readable));
  }

  LeasePreview preview(LeaseId id, int examinedMax, @Nullable Authorization reader) {
    Lease lease = state.leases().require(id);
    Rights rights = reader == null || reader.seesAllOf(lease) ? null : reader.rights();
    List<LockName> locks = first(lease.locks(), examinedMax, readableLocks(rights));
    List<LockName> waits = first(lease.waitingFor(), examinedMax, readableLocks(rights));
    return new LeasePreview(
        state.access().leaseOwners().get(id),
        owner(lease, locks, waits),
        locks,
        waits,
        first(lease.keys(), examinedMax, readableKeys(rights)),
        rights == null ? lease.locks().size() + lease.waitingFor().size() : null);
  }

  private String owner(Lease lease, List<LockName> locks, List<LockName> waits) {
    if (!locks.isEmpty()) {
      TicketId ticket = Objects.requireNonNull(lease.locks().get(locks.getFirst()));
      return state.locks().require(locks.getFirst()).grants().require(ticket).request().owner();
    }
    if (!waits.isEmpty()) {
      TicketId ticket = Objects.requireNonNull(lease.waitingFor().get(waits.getFirst()));
      return state.locks().require(waits.getFirst()).queue().require(ticket).request().owner();
    }
    return "";
  }

  /** The readable ones among the first {@code examinedMax} names. */
  private static <K> List<K> first(OrderedMap<K, ?> map, int examinedMax, Predicate<K> readable) {
    return map.isEmpty()
        ? List.of()
        : names(map, examinedMax, name -> true).stream().filter(readable).toList();
  }

  private static Predicate<LockName> readableLocks(@Nullable Rights rights) {
    return name ->
        rights == null || rights.allows(ObjectKind.of(name.kind()), Verb.READ, name.text());
  }

  private static Predicate<Bytes> readableKeys(@Nullable Rights rights) {
    return key -> rights == null || rights.allows(ObjectKind.KEY, Verb.READ, key);
  }

  LeaseListing leases(
      @Nullable LeaseId after,
      Predicate<List<Label>> labels,
      int limit,
      int scannedMax,
      @Nullable Authorization reader) {
    List<LeaseView> items = new ArrayList<>();
    LeaseId last = after;
    int scanned = 0;
    for (Lease lease : state.leases().live(after).values()) {
      if (items.size() == limit || scanned == scannedMax) {
        return new LeaseListing(items, last);
      }
      if (!lease.isForSession() && labels.test(lease.labels())) {
        items.add(view(lease, reader, List.of(), List.of(), List.of()));
      }
      last = lease.id();
      scanned++;
    }
    return new LeaseListing(items, null);
  }

  private LeaseView view(
      Lease lease,
      @Nullable Authorization reader,
      List<Bytes> keys,
      List<LockName> locks,
      List<LockName> waitingFor) {
    return new LeaseView(
        lease.id(),
        lease.ttlMillis(),
        lease.expiresInMillis(latestMillis),
        lease.kind() == LeaseKind.OF_KEY,
        lease.labels(),
        reader == null || reader.seesAllOf(lease)
            ? lease.keys().size()
            : reader.rights().countAllowed(ObjectKind.KEY, Verb.READ, lease.keys()),
        keys,
        locks,
        waitingFor);
  }

  private static <K> List<K> names(OrderedMap<K, ?> map, int max, Predicate<K> readable) {
    List<K> names = new ArrayList<>();
    for (K name : map.keys()) {
      if (names.size() >= max) {
        break;
      }
      if (readable.test(name)) {
        names.add(name);
      }
    }
    return names;
  }
}
