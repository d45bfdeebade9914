package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.KeyLengthInvalid;
import io.lockstep.kv.command.Failure.LastBusyLock;
import io.lockstep.kv.command.Failure.LocksDiffer;
import io.lockstep.kv.command.Failure.QueueFull;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource.ExistingLease;
import io.lockstep.kv.command.LeaseSource.OwnLease;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.lock.Waiter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Acquires several locks together under one ticket: all of them or none.
 *
 * <h2>Why these requests neither deadlock nor starve</h2>
 *
 * A request joins the queues of all its locks in one entry. Ticket ids increase with each entry,
 * and locks have no priorities, so two tickets have the same order in every queue that they share.
 * A waiting ticket holds none of its locks. So it waits only for holders and for older tickets,
 * never for a younger one: there is no cycle of waiters.
 *
 * <p>The oldest waiting ticket is first in all its queues. Its locks are not granted to any other
 * ticket once they are free, so it waits only for their current holders. When the last of their
 * grants ends, the ticket is granted all its locks. Then the next oldest ticket is first. So every
 * ticket is granted its locks, provided that the grants before it end.
 *
 * <p>The disadvantage is that a lock may be free but reserved for a ticket that still waits for
 * another lock. A client that holds a lock and acquires another lock with a second request can
 * still cause a deadlock.
 */
final class MultiLocks {
  private MultiLocks() {}

  static Result acquire(Draft draft, LockAcquire acquire) {
    for (LockName name : acquire.names()) {
      draft.meter.search(name.text());
      if (KeyCommands.nameLengthInvalid(name.text())) {
        return new KeyLengthInvalid(Limits.NAME_BYTES_MAX);
      }
    }
    return switch (acquire.leaseSource()) {
      case OwnLease(long ttlMillis) -> {
        Failure refusal = LeaseCommands.ttlRefusal(draft, ttlMillis);
        yield refusal == null ? grantOrEnqueue(draft, acquire) : refusal;
      }
      case ExistingLease(LeaseId id) -> {
        Lease lease = draft.leases.get(id);
        yield lease == null
            ? LeaseCommands.missingLeaseFailure(draft, id)
            : acquireForLease(draft, acquire, lease);
      }
    };
  }

  private static Result acquireForLease(Draft draft, LockAcquire acquire, Lease lease) {
    TicketId ticket = ticketOf(lease, acquire.name());
    if (ticket != null && draft.tickets.locksOf(ticket).equals(acquire.names())) {
      for (LockName name : acquire.names()) {
        Lock lock = draft.locks.require(name);
        Waiter waiter = lock.queue().get(ticket);
        if (waiter != null) {
          LockCommands.addRequest(draft, lock, waiter, acquire);
        } else {
          LockGrants.addRequest(draft, lock, ticket, acquire.nonce());
        }
      }
      LockGrants.grantNext(draft, draft.locks.require(acquire.name()));
      return draft.results().ofTicket(ticket);
    }
    for (LockName name : acquire.names()) {
      if (ticketOf(lease, name) != null) {
        return new LocksDiffer(name);
      }
    }
    return grantOrEnqueue(draft, acquire);
  }

  private static @Nullable TicketId ticketOf(Lease lease, LockName name) {
    TicketId granted = lease.locks().get(name);
    return granted == null ? lease.waitingFor().get(name) : granted;
  }

  private static Result grantOrEnqueue(Draft draft, LockAcquire acquire) {
    List<LockName> names = acquire.names();
    LastBusyLock held = draft.results().lastBusyLock(names);
    if (held != null && acquire.ticketWaitMillis() == 0) {
      return held;
    }
    long waitersMax = draft.limits.waitersOnLockMax();
    for (LockName name : names) {
      Lock lock = draft.locks.get(name);
      if (held != null && lock != null && !lock.vacant() && lock.queue().size() >= waitersMax) {
        return new QueueFull(waitersMax);
      }
    }
    Failure refusal = draft.growthRefusal(Lock.WEIGHT_BYTES * names.size() + Lease.WEIGHT_BYTES);
    if (refusal != null) {
      return refusal;
    }
    TicketId ticket = new TicketId(draft.index, acquire.nonce());
    draft.intents = draft.intents.with(ticket, acquire.intent());
    names.forEach(name -> JobRuns.requested(draft, name, ticket));
    for (LockName name : names) {
      Lock known = draft.locks.get(name);
      Lock lock = known == null ? Lock.unheld(name) : known;
      Waiter waiter = LockCommands.newWaiter(draft, acquire, name);
      if (held == null) {
        LockGrants.grantAtOnce(draft, lock, waiter);
      } else {
        LockGrants.enqueue(draft, lock, waiter);
      }
    }
    return draft.results().ofTicket(ticket);
  }
}
