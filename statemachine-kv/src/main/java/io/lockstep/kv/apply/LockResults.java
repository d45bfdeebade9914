package io.lockstep.kv.apply;

import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.AmbiguousToken;
import io.lockstep.kv.command.Failure.GrantLost;
import io.lockstep.kv.command.Failure.LastBusyLock;
import io.lockstep.kv.command.Failure.LeaseNotFound;
import io.lockstep.kv.command.Failure.LockHeld;
import io.lockstep.kv.command.Failure.NotHolder;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.GrantReference.ByToken;
import io.lockstep.kv.command.HolderInfo;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockBusyReason;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Permits;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lease.HolderSearch;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lease.LeaseTable;
import io.lockstep.kv.lease.SharedGrantExpiries;
import io.lockstep.kv.lock.Grant;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.lock.LockTable;
import io.lockstep.kv.lock.PastGrant;
import io.lockstep.kv.lock.TicketIndex;
import io.lockstep.kv.lock.Waiter;
import io.lockstep.kv.lock.WaiterStatus.Confirming;
import io.lockstep.kv.work.WorkMeter;
import io.lockstep.raft.Invariant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds the descriptions of locks, tickets and leases for command results and views.
 *
 * @param now the cluster time from which remaining times are computed
 */
public record LockResults(
    LeaseTable leases, TicketIndex tickets, LockTable locks, long now, HolderSearch search) {
  /** Describes {@code state} at {@code now}. */
  public static LockResults of(State state, long now) {
    return new LockResults(
        state.leases(), state.tickets(), state.locks(), now, new HolderSearch(new WorkMeter()));
  }

  LockGranted granted(Lock lock, Grant grant) {
    Lease lease = leases.require(grant.lease());
    return new LockGranted(
        lock.name(),
        grant.request().mode(),
        grant.token(),
        lease.id(),
        grant.ticket(),
        lease.ttlMillis(),
        lease.expiresInMillis(now));
  }

  /** The status of a ticket that has not ended: granted or queued. */
  Result.Success ofTicket(TicketId ticket) {
    List<LockName> names = tickets.locksOf(ticket);
    Lock first = locks.require(names.getFirst());
    List<LockName> also = names.subList(1, names.size());
    Waiter waiter = first.queue().get(ticket);
    if (waiter == null) {
      Grant grant = first.grants().require(ticket);
      return granted(first, grant).of(grant.request().permits()).with(also);
    }
    long position = 0;
    for (LockName name : names) {
      position = Math.max(position, locks.require(name).queue().rank(ticket) + 1L);
    }
    return new LockQueued(
        first.name(), ticket, waiter.lease(), position, waiter.remainingWaitMillis(now), also);
  }

  /**
   * Returns the failure of a request for a lock that is not free.
   *
   * @param wanted the permits that the request wants; only semaphores use them
   */
  LockHeld held(Lock lock, Permits wanted) {
    HolderInfo holder =
        lock.name().kind() == LockKind.SEMAPHORE && lock.queue().noneConnected()
            ? holderToWaitFor(lock, wanted)
            : holder(lock);
    int queue = lock.queue().size();
    long delay = remainingDelayMillis(lock);
    if (holder == null && delay > 0) {
      return new LockHeld(LockBusyReason.DELAY, null, delay, queue);
    }
    if (holder == null) {
      return new LockHeld(LockBusyReason.RESERVED, null, reservedMillis(lock), queue);
    }
    LockBusyReason reason = queue == 0 ? LockBusyReason.HELD : LockBusyReason.QUEUED;
    long freeIn = Math.max(holder.expiresInMillis() + 1, delayAfterExpiryMillis(lock));
    return new LockHeld(reason, holder, Math.max(freeIn, delay), queue);
  }

  /** How much longer a lock without holders stays reserved for its next waiter. */
  private long reservedMillis(Lock lock) {
    TicketId reservedFor = lock.nextWaiter();
    Waiter next = reservedFor == null ? null : lock.queue().get(reservedFor);
    if (next == null || next.isDisconnected()) {
      next =
          Invariant.present(
              lock.queue().connected().firstValue(), "a lock that is not free has a waiter");
    }
    return next.status() instanceof Confirming(long index, long until)
        ? Math.max(0, until - now) + 1
        : next.remainingWaitMillis(now) + 1;
  }

  /**
   * The time until the last lock delay ends, if no current holder renews its lease; 0 without
   * delays. The result includes 2 ms extra, because the lease and the delay each end 1 ms after
   * their deadline.
   */
  private long delayAfterExpiryMillis(Lock lock) {
    Grant latest = lock.grants().latest();
    if (latest == null || latest.request().mode() == LockMode.SHARED) {
      long last = search.lastDelayMillis(leases, lock.name());
      return last == 0 ? 0 : last - now + 2;
    }
    long delay = latest.request().delayMillis();
    return delay == 0 ? 0 : leases.require(latest.lease()).deadlineMillis() + delay - now + 2;
  }

  /** Returns the lock that blocks {@code request}, or null if the request can be granted now. */
  public @Nullable LastBusyLock blockingHolder(
      SafetyRules rules, List<LockName> names, LockRequest request) {
    if (names.size() > 1) {
      return lastBusyLock(names);
    }
    Lock lock = locks.get(names.getFirst());
    if (lock == null || LockCommands.isFree(rules, lock, request)) {
      return null;
    }
    Permits wanted = request.permits();
    boolean sameLimit = wanted.limit() == lock.limit();
    return new LastBusyLock(lock.name(), held(lock, sameLimit ? wanted : Permits.NONE));
  }

  /**
   * Returns the busy lock in {@code names} that is expected to become free last, or null if none is
   * busy.
   */
  @Nullable LastBusyLock lastBusyLock(List<LockName> names) {
    LastBusyLock last = null;
    for (LockName name : names) {
      Lock lock = locks.get(name);
      if (lock != null && !lock.vacant()) {
        LockHeld held = held(lock, Permits.NONE);
        if (last == null || held.retryAfterMillis() > last.held().retryAfterMillis()) {
          last = new LastBusyLock(name, held);
        }
      }
    }
    return last;
  }

  /** The remaining time of the current lock delay; 0 if there is none. */
  public long remainingDelayMillis(Lock lock) {
    return lock.closed() ? Math.max(0, lock.delayEndMillis() - now) + 1 : 0;
  }

  /**
   * Returns the holder that a request for {@code wanted} has to wait for. Adds up the holders'
   * permits, in the order of lease expiry, until enough would be free. This reads at most {@code
   * wanted.count()} holders, because each has at least one permit.
   */
  private @Nullable HolderInfo holderToWaitFor(Lock lock, Permits wanted) {
    long free = lock.permitsFree();
    SharedGrantExpiries.Holders holders = search.byExpiry(leases, lock.name());
    for (LeaseId id = holders.next(); id != null; id = holders.next()) {
      Grant grant = grantOf(lock, id);
      free += grant.request().permits().count();
      if (free >= wanted.count()) {
        return holder(grant);
      }
    }
    return null;
  }

  private Grant grantOf(Lock lock, LeaseId holder) {
    return lock.grants().require(leases.require(holder).locks().require(lock.name()));
  }

  /**
   * Returns the failure for a lease that is not alive.
   *
   * <p>A waiter that asked for its own lease gets that lease only when it is granted the lock.
   * While the waiter is queued, the id of its future lease is reported as not found, not as ended.
   *
   * @param appliedIndex the index of the last applied entry; an id with a greater index is reported
   *     as not found
   */
  public Failure missingLeaseFailure(LeaseId id, long appliedIndex) {
    TicketId ticket = new TicketId(id.index(), id.nonce());
    LockName name = tickets.lockOf(ticket);
    Waiter waiter = name == null ? null : locks.require(name).queue().get(ticket);
    return waiter != null && waiter.lease() == null
        ? new LeaseNotFound(id)
        : leases.missingLeaseFailure(id, appliedIndex);
  }

  /** Returns the failure for a {@code reference} that matches no current grant of the lock. */
  Failure missingGrantFailure(LockName name, GrantReference reference) {
    Lock lock = locks.get(name);
    if (lock == null) {
      return new NotHolder(null);
    }
    if (reference instanceof ByToken(long token) && lock.ambiguous(token)) {
      return new AmbiguousToken(token);
    }
    PastGrant past = lock.past(reference);
    return past != null && past.lost() ? new GrantLost(past.token()) : new NotHolder(holder(lock));
  }

  /**
   * The holder of a lock; null for a free lock. If the lock has several holders, returns the one
   * whose lease expires last.
   */
  public @Nullable HolderInfo holder(Lock lock) {
    Grant latest = lock.grants().latest();
    if (latest == null || latest.request().mode() == LockMode.EXCLUSIVE) {
      return latest == null ? null : holder(latest);
    }
    LeaseId last = Invariant.present(search.last(leases, lock.name()), "a shared lock has a lease");
    return holder(grantOf(lock, last));
  }

  /** The holder of a grant. */
  public HolderInfo holder(Grant grant) {
    long expiresIn = leases.require(grant.lease()).expiresInMillis(now);
    return new HolderInfo(
        grant.request().owner(), grant.token(), grant.lease(), grant.token(), expiresIn);
  }

  /** The first {@code max} holders of a lock. */
  public List<HolderInfo> holders(Lock lock, int max) {
    List<HolderInfo> holders = new ArrayList<>();
    lock.grants().first(max).forEach(grant -> holders.add(holder(grant)));
    return holders;
  }
}
