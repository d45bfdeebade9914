package io.lockstep.service;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.HolderInfo;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lock.LockView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Acquire requests with an unknown outcome. The client was answered and no longer waits. Such a
 * request may have been applied after all, and must then be given up. This class looks for its
 * random nonce in the lock's queue and among the lock's holders. Owned by the service loop.
 */
final class OrphanedAcquires {
  private static final int QUEUE_SEARCHED_MAX = 10_000;

  private record Orphan(LockWait lockWait, long untilNanos) {}

  /** A request that was applied, and its ticket. */
  record Found(LockWait lockWait, TicketId ticket) {}

  private final Supplier<KvView> views;
  private List<Orphan> orphans = new ArrayList<>();
  private List<LockWait> expired = new ArrayList<>();

  OrphanedAcquires(Supplier<KvView> views) {
    this.views = views;
  }

  void add(LockWait lockWait, long untilNanos) {
    orphans.add(new Orphan(lockWait, untilNanos));
  }

  boolean isEmpty() {
    return orphans.isEmpty();
  }

  /**
   * Removes the requests that are in the published state, and returns them with their tickets. Also
   * moves the requests that were not found in time to {@link #takeExpired}.
   */
  List<Found> takeFound(long nowNanos) {
    KvView view = views.get();
    List<Found> found = new ArrayList<>();
    List<Orphan> remaining = new ArrayList<>();
    Map<LockName, Tickets> locks = new TreeMap<>();
    for (Orphan orphan : orphans) {
      LockAcquire acquire = orphan.lockWait().acquire;
      TicketId ticket =
          locks.computeIfAbsent(acquire.name(), name -> Tickets.of(name, view)).of(acquire);
      if (ticket != null) {
        found.add(new Found(orphan.lockWait(), ticket));
      } else if (nowNanos - orphan.untilNanos() >= 0) {
        expired.add(orphan.lockWait());
      } else {
        remaining.add(orphan);
      }
    }
    orphans = remaining;
    return found;
  }

  /** Removes and returns the requests that were not found in time. */
  List<LockWait> takeExpired() {
    List<LockWait> result = expired;
    expired = new ArrayList<>();
    return result;
  }

  /** The tickets of one lock's waiters and holders, by the nonces of their requests. */
  private record Tickets(Map<Long, TicketId> waiters, Map<Long, TicketId> holders) {
    static Tickets of(LockName name, KvView view) {
      Map<Long, TicketId> waiters = new TreeMap<>();
      Map<Long, TicketId> holders = new TreeMap<>();
      LockView lock = view.lock(name, QUEUE_SEARCHED_MAX);
      if (lock != null) {
        for (LockView.WaiterView waiter : lock.queue()) {
          waiter.requests().forEach(nonce -> waiters.put(nonce, waiter.ticket()));
        }
        for (HolderInfo holder : lock.holders()) {
          LeaseId lease = holder.lease();
          holders.put(lease.nonce(), new TicketId(lease.index(), lease.nonce()));
        }
      }
      return new Tickets(waiters, holders);
    }

    /**
     * The ticket of a request; null if it was not found. A holder is found by the nonce in its
     * lease id. That nonce equals the request's nonce only if the grant created the lease.
     */
    @Nullable TicketId of(LockAcquire acquire) {
      TicketId queued = waiters.get(acquire.nonce());
      return queued != null || acquire.leaseSource() instanceof LeaseSource.ExistingLease
          ? queued
          : holders.get(acquire.nonce());
    }
  }
}
