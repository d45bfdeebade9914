package io.lockstep.kv.lease;

import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.LeaseEnded;
import io.lockstep.kv.command.Failure.LeaseNotFound;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.lease.LeaseDeadlines.Due;
import io.lockstep.kv.map.Digest;
import io.lockstep.kv.map.Fifo;
import io.lockstep.kv.map.MapEntries;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.kv.map.OrderedMapBuilder;
import io.lockstep.kv.map.Surcharge;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All live leases, indexed by id and by deadline, and a record of the most recently ended leases.
 * Immutable; each change takes O(log n).
 */
public final class LeaseTable {
  /**
   * If more than {@code 1 / REBUILD_RATIO} of all leases end together, {@link #endFirst} builds a
   * new table from the remaining leases. That is faster than removing the ended leases one by one.
   */
  private static final int REBUILD_RATIO = 8;

  /** No leases. */
  public static final LeaseTable EMPTY =
      new LeaseTable(
          OrderedMap.natural((id, lease) -> lease.digest()),
          LeaseDeadlines.NONE,
          OrderedMap.natural(LeaseTable::digest),
          Fifo.empty(),
          0,
          SharedGrantExpiries.NONE,
          0,
          0);

  /**
   * A lease that has ended.
   *
   * @param order a sequence number; a lease that ended later has a greater one
   * @param revision the revision at which the lease ended
   */
  public record Ended(LeaseId id, long order, long revision) {}

  /** A lease that is ending, and the revision at which it ends. */
  public record EndingLease(Lease lease, long revision) {
    private LeaseId id() {
      return lease.id();
    }
  }

  /** An {@link Ended} without the lease id. */
  private record End(long order, long revision) {}

  private final OrderedMap<LeaseId, Lease> live;
  private final LeaseDeadlines due;
  private final OrderedMap<LeaseId, End> ended;
  private final Fifo<LeaseId> endOrder;

  /** The {@link Ended#order} of the most recently ended lease in the table. */
  private final long lastOrder;

  private final SharedGrantExpiries sharedGrantExpiries;
  private final long weightBytes;
  private final long surchargeBytes;

  /**
   * Creates the table from the live and the ended leases of a snapshot.
   *
   * @param leases the live leases, sorted by id
   * @param ends the ended leases, sorted by {@link Ended#order}
   */
  public static LeaseTable restored(List<Lease> leases, List<Ended> ends) {
    OrderedMapBuilder<LeaseId, Lease> live = EMPTY.live.builder();
    SharedGrantExpiries sharedGrantExpiries = SharedGrantExpiries.NONE;
    long weight = 0;
    long surcharge = 0;
    for (Lease lease : leases) {
      live.add(lease.id(), lease);
      sharedGrantExpiries = sharedGrantExpiries.withLease(lease);
      weight += lease.weightBytes();
      surcharge += lease.surchargeBytes();
    }
    OrderedMap<LeaseId, End> ended = EMPTY.ended;
    Fifo<LeaseId> endOrder = Fifo.empty();
    long last = 0;
    for (Ended end : ends) {
      if (end.order() <= last) {
        throw new Malformed("the ended leases are not in ascending order");
      }
      last = end.order();
      ended = ended.put(end.id(), new End(last, end.revision()));
      endOrder = endOrder.with(end.id());
    }
    return new LeaseTable(
        live.build(),
        LeaseDeadlines.of(leases),
        ended,
        endOrder,
        last,
        sharedGrantExpiries,
        weight,
        surcharge);
  }

  private LeaseTable(
      OrderedMap<LeaseId, Lease> live,
      LeaseDeadlines due,
      OrderedMap<LeaseId, End> ended,
      Fifo<LeaseId> endOrder,
      long lastOrder,
      SharedGrantExpiries sharedGrantExpiries,
      long weightBytes,
      long surchargeBytes) {
    this.live = live;
    this.due = due;
    this.ended = ended;
    this.endOrder = endOrder;
    this.lastOrder = lastOrder;
    this.sharedGrantExpiries = sharedGrantExpiries;
    this.weightBytes = weightBytes;
    this.surchargeBytes = surchargeBytes;
  }

  private static long digest(LeaseId id, End end) {
    return new Digest(end.order).addNullable(id).add(end.revision).value();
  }

  /** The number of live leases. */
  public int size() {
    return live.size();
  }

  public long weightBytes() {
    return weightBytes;
  }

  public long digest() {
    return new Digest(live.digest()).add(ended.digest()).value();
  }

  /**
   * Returns the lease if it is alive, else null. The lease of a session counts as missing, so that
   * no client can renew it, attach to it or revoke it. {@link #require} finds it.
   */
  public @Nullable Lease get(LeaseId id) {
    Lease lease = live.get(id);
    return lease == null || lease.isForSession() ? null : lease;
  }

  /** Returns a lease that must be alive. */
  public Lease require(LeaseId id) {
    return live.require(id);
  }

  /** The live leases, in the order of their ids. */
  public MapEntries<LeaseId, Lease> live() {
    return live;
  }

  /**
   * The live leases with a greater id than {@code after}, or all live leases if {@code after} is
   * null.
   */
  public MapEntries<LeaseId, Lease> live(@Nullable LeaseId after) {
    return live.after(after);
  }

  /** The ended leases that the table still remembers, in the order in which they ended. */
  public List<Ended> ended() {
    List<Ended> all = new ArrayList<>(ended.size());
    for (LeaseId id : endOrder.items()) {
      End end = ended.require(id);
      all.add(new Ended(id, end.order, end.revision));
    }
    return all;
  }

  /** The times at which shared locks and permits expire. */
  public SharedGrantExpiries sharedGrantExpiries() {
    return sharedGrantExpiries;
  }

  /** The earliest deadline of a live lease; {@link Long#MAX_VALUE} if there is none. */
  public long firstDeadlineMillis() {
    Due first = due.all().firstKey();
    return first == null ? Long.MAX_VALUE : first.deadlineMillis();
  }

  /** The ids of the live leases, in the order of their deadlines. */
  public MapEntries<?, LeaseId> byDeadline() {
    return due.all();
  }

  /** As {@link #byDeadline}, for the leases that hold or await a lock of either API. */
  public MapEntries<?, LeaseId> withLocksByDeadline() {
    return due.withLocks();
  }

  /**
   * Returns why a lease is not alive.
   *
   * @param createdUpTo the last log index that can have created a lease. An id with a greater index
   *     is reported as not found
   */
  public Failure missingLeaseFailure(LeaseId id, long createdUpTo) {
    if (id.index() == 0 || id.index() > createdUpTo) {
      return new LeaseNotFound(id);
    }
    End end = ended.get(id);
    return new LeaseEnded(id, end == null ? 0 : end.revision);
  }

  /**
   * Returns this table with {@code lease}, which is new or changed. To change the locks that a
   * lease holds, use {@link #withLockChanged}.
   */
  public LeaseTable with(Lease lease) {
    Lease before = live.get(lease.id());
    if (before == null) {
      return with(null, lease, sharedGrantExpiries.withLease(lease));
    }
    Invariant.check(before.shared() == lease.shared(), "the lease holds the same shared locks");
    boolean renewed = before.deadlineMillis() != lease.deadlineMillis();
    return with(
        before, lease, renewed ? sharedGrantExpiries.renewed(before, lease) : sharedGrantExpiries);
  }

  /**
   * Returns this table with {@code lease}, which has got or lost {@code lock}. The lease is new, or
   * has the same deadline and the same other locks as before.
   */
  public LeaseTable withLockChanged(Lease lease, LockName lock) {
    Lease before = live.get(lease.id());
    return before == null
        ? with(lease)
        : with(before, lease, sharedGrantExpiries.lockChanged(before, lease, lock));
  }

  private LeaseTable with(@Nullable Lease before, Lease lease, SharedGrantExpiries expiries) {
    LeaseDeadlines changedDue = due.with(before, lease);
    long weight = weightBytes - (before == null ? 0 : before.weightBytes()) + lease.weightBytes();
    return new LeaseTable(
        live.put(lease.id(), lease),
        changedDue,
        ended,
        endOrder,
        lastOrder,
        expiries,
        weight,
        surchargeBytes + (before == null ? lease.surchargeBytes() : 0));
  }

  /**
   * Returns this table without {@code lease}, and remembers that the lease has ended. A lease with
   * a client-chosen id is not remembered, because that id can be used again.
   *
   * @param revision the revision at which the lease ended
   * @param endedMax the maximum number of ended leases to remember
   */
  public LeaseTable end(Lease lease, long revision, long endedMax) {
    return without(lease).remembering(List.of(new EndingLease(lease, revision)), endedMax);
  }

  /**
   * Ends several leases together. Does not remember them if {@code endedMax} more leases are about
   * to end, because those would replace them.
   *
   * @param ends the leases that expire first, in the order of their deadlines
   * @param nowMillis the leases with an earlier deadline are about to end
   */
  public LeaseTable endFirst(List<EndingLease> ends, long endedMax, long nowMillis) {
    LeaseTable remaining = withoutFirst(ends);
    int overdue = remaining.due.all().rank(new Due(nowMillis, new LeaseId(0, Long.MIN_VALUE)));
    return overdue > endedMax ? remaining : remaining.remembering(ends, endedMax);
  }

  private LeaseTable without(Lease lease) {
    return new LeaseTable(
        live.remove(lease.id()),
        due.without(lease),
        ended,
        endOrder,
        lastOrder,
        sharedGrantExpiries.withoutLease(lease),
        weightBytes - lease.weightBytes(),
        surchargeBytes - lease.surchargeBytes());
  }

  /** Returns this table without the leases that end. */
  private LeaseTable withoutFirst(List<EndingLease> ends) {
    Due last = Due.of(ends.getLast().lease);
    SharedGrantExpiries shared = sharedGrantExpiries;
    long weight = weightBytes;
    long surcharge = surchargeBytes;
    for (EndingLease end : ends) {
      shared = shared.withoutLease(end.lease);
      weight -= end.lease.weightBytes();
      surcharge -= end.lease.surchargeBytes();
    }
    OrderedMap<LeaseId, Lease> remaining =
        (long) ends.size() * REBUILD_RATIO > live.size() ? liveAfter(last) : liveWithout(ends);
    LeaseDeadlines remainingDue = due.after(last);
    Invariant.check(
        remaining.size() == remainingDue.all().size()
            && remaining.size() == live.size() - ends.size(),
        "the leases that end together have the earliest deadlines",
        remaining.size(),
        ends.size());
    return new LeaseTable(
        remaining, remainingDue, ended, endOrder, lastOrder, shared, weight, surcharge);
  }

  private OrderedMap<LeaseId, Lease> liveWithout(List<EndingLease> ends) {
    OrderedMap<LeaseId, Lease> remaining = live;
    for (EndingLease end : ends) {
      remaining = remaining.remove(end.id());
    }
    return remaining;
  }

  /** Builds a new map of the leases that expire after {@code last}. */
  private OrderedMap<LeaseId, Lease> liveAfter(Due last) {
    OrderedMapBuilder<LeaseId, Lease> builder = live.builder();
    for (Lease lease : live.values()) {
      if (Due.of(lease).compareTo(last) > 0) {
        builder.add(lease.id(), lease);
      }
    }
    return builder.build();
  }

  /**
   * Returns this table with {@code ends} appended to the ended leases. Leases with a client-chosen
   * id are left out. Only the latest {@code endedMax} ended leases are kept.
   */
  private LeaseTable remembering(List<EndingLease> ends, long endedMax) {
    List<EndingLease> unnamed = new ArrayList<>(ends);
    unnamed.removeIf(end -> end.id().isNamed());
    if (unnamed.isEmpty()) {
      return this;
    }
    int skipped = (int) Math.max(0, unnamed.size() - endedMax);
    // Count from 0 if no ended lease is stored, because a snapshot does not contain lastOrder.
    long order = (endOrder.size() == 0 ? 0 : lastOrder) + skipped;
    OrderedMap<LeaseId, End> newEnded = ended;
    Fifo<LeaseId> newEndOrder = endOrder;
    while (newEndOrder.size() > endedMax - (unnamed.size() - skipped)) {
      newEnded = newEnded.remove(newEndOrder.first());
      newEndOrder = newEndOrder.withoutFirst();
    }
    for (EndingLease end : unnamed.subList(skipped, unnamed.size())) {
      order++;
      newEnded = newEnded.put(end.id(), new End(order, end.revision));
      newEndOrder = newEndOrder.with(end.id());
    }
    return new LeaseTable(
        live, due, newEnded, newEndOrder, order, sharedGrantExpiries, weightBytes, surchargeBytes);
  }

  /** See {@link Surcharge}. */
  public long surchargeBytes() {
    return surchargeBytes;
  }
}
