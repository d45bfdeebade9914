package io.lockstep.kv.snapshot;

import io.lockstep.kv.command.Label;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LostGrants;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lease.LeaseKind;
import io.lockstep.kv.lease.LeaseTable;
import io.lockstep.kv.lease.LeaseTable.Ended;
import io.lockstep.kv.lease.SharedGrant;
import io.lockstep.kv.lock.Grant;
import io.lockstep.kv.map.OrderedMapBuilder;
import io.lockstep.kv.tree.Tree;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Builds the leases of a snapshot. Add all leases first. Then attach their keys, grants and
 * waiters, each kind sorted by name.
 */
final class LeaseTableBuilder {
  private final SortedMap<LeaseId, Holdings> live = new TreeMap<>();
  private final List<Ended> ended = new ArrayList<>();

  /** A lease, and the keys, grants and waiters that were attached to it so far. */
  private static final class Holdings {
    private final Lease empty;
    private final OrderedMapBuilder<Bytes, Boolean> keys;
    private final OrderedMapBuilder<LockName, TicketId> locks;
    private final OrderedMapBuilder<LockName, SharedGrant> shared;
    private final OrderedMapBuilder<LockName, TicketId> waitingFor;
    private LostGrants lost = LostGrants.UNKNOWN;
    private int lockKeys;

    Holdings(LeaseId id, long ttlMillis, long deadlineMillis, LeaseKind kind, List<Label> labels) {
      empty = Lease.start(id, ttlMillis, kind, labels, lost, deadlineMillis - ttlMillis);
      keys = empty.keys().builder();
      locks = empty.locks().builder();
      shared = empty.shared().builder();
      waitingFor = empty.waitingFor().builder();
    }

    Lease lease() {
      return new Lease(
          empty.id(),
          empty.ttlMillis(),
          empty.deadlineMillis(),
          empty.kind(),
          empty.labels(),
          keys.build(),
          locks.build(),
          shared.build(),
          waitingFor.build(),
          lost,
          lockKeys);
    }
  }

  void add(LeaseId id, long ttlMillis, long deadlineMillis, LeaseKind kind, List<Label> labels) {
    if (!live.isEmpty() && live.lastKey().compareTo(id) >= 0) {
      throw new Malformed("the leases are not in the order of their ids");
    }
    live.put(id, new Holdings(id, ttlMillis, deadlineMillis, kind, labels));
  }

  /** The ids of the live leases, in ascending order. */
  Iterable<LeaseId> ids() {
    return live.keySet();
  }

  void setLost(LeaseId lease, LostGrants lost) {
    holdings(lease).lost = lost;
  }

  void addEnd(Ended end) {
    ended.add(end);
  }

  void attachKey(LeaseId lease, Bytes key) {
    Holdings holdings = holdings(lease);
    holdings.keys.add(key, true);
    holdings.lockKeys += Lease.isLockKey(lease, key) ? 1 : 0;
  }

  void attachLock(LockName name, Grant grant) {
    Holdings holdings = holdings(grant.lease());
    holdings.locks.add(name, grant.ticket());
    if (grant.request().mode() == LockMode.SHARED) {
      holdings.shared.add(name, new SharedGrant(grant.ticket(), grant.request()));
    }
  }

  void attachWaiter(LeaseId lease, LockName name, TicketId ticket) {
    holdings(lease).waitingFor.add(name, ticket);
  }

  /** Throws {@code Malformed} unless the snapshot contains this lease as a live lease. */
  void requireLive(LeaseId lease) {
    holdings(lease);
  }

  /** Throws {@code Malformed} unless the sessions and their leases belong together in pairs. */
  void requireSessions(Tree tree) {
    List<LeaseId> ids =
        live.keySet().stream().filter(id -> holdings(id).empty.isForSession()).toList();
    if (ids.size() != tree.sessions().size()
        || !ids.stream().allMatch(id -> id.nonce() == 0 && tree.session(id.index()) != null)) {
      throw new Malformed("a session has no lease, or the lease of a session has no session");
    }
  }

  LeaseTable build() {
    return LeaseTable.restored(live.values().stream().map(Holdings::lease).toList(), ended);
  }

  private Holdings holdings(LeaseId lease) {
    Holdings holdings = live.get(lease);
    if (holdings == null) {
      throw new Malformed(
          "a key, lock, worker or claim belongs to a lease that is not in the snapshot");
    }
    return holdings;
  }
}
