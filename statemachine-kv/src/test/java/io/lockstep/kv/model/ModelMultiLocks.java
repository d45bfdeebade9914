package io.lockstep.kv.model;

import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.KeyLengthInvalid;
import io.lockstep.kv.command.Failure.LastBusyLock;
import io.lockstep.kv.command.Failure.LocksDiffer;
import io.lockstep.kv.command.Failure.QueueFull;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource.ExistingLease;
import io.lockstep.kv.command.LeaseSource.OwnLease;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.model.ModelLocks.Lock;
import io.lockstep.kv.model.ModelLocks.Waiter;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Contract (Locks): several locks in one request are granted together or not at all. */
final class ModelMultiLocks {
  private final KvModel model;

  ModelMultiLocks(KvModel model) {
    this.model = model;
  }

  Result acquire(LockAcquire acquire) {
    List<LockName> names = acquire.names();
    if (!names.stream().allMatch(name -> ModelKeys.lengthAllowed(name.text()))) {
      return new KeyLengthInvalid(1024);
    }
    switch (acquire.leaseSource()) {
      case OwnLease(long ttl) -> {
        if (!model.leases.ttlAllowed(ttl)) {
          return model.leases.ttlFailure();
        }
      }
      case ExistingLease(LeaseId lease) -> {
        if (model.leases.get(lease) == null) {
          return model.leases.missingLeaseFailure(lease);
        }
        Result existing = existing(acquire, lease);
        if (existing != null) {
          return existing;
        }
      }
    }
    return acquireNew(acquire);
  }

  /**
   * A lease that has exactly these locks gets the same grant or ticket again. One that has only
   * some of them is refused.
   */
  private Result existing(LockAcquire acquire, LeaseId lease) {
    for (LockName name : acquire.names()) {
      Lock lock = model.locks.byName.get(name);
      if (lock == null) {
        continue;
      }
      ModelLocks.Grant grant = lock.find(candidate -> candidate.lease().equals(lease));
      Waiter waiter = model.waiters.ofLease(lock, lease);
      TicketId ticket = grant != null ? grant.ticket() : waiter != null ? waiter.ticket : null;
      if (ticket == null) {
        continue;
      }
      if (!model.locks.results.names(ticket).equals(acquire.names())) {
        return new LocksDiffer(name);
      }
      if (waiter != null) {
        model.waiters.addRequest(acquire, waiter);
      } else {
        model.locks.addRequest(grant, acquire);
      }
      model.locks.grantNext(model.locks.byName.get(acquire.name()));
      return model.locks.results.ticket(ticket);
    }
    return null;
  }

  private List<Lock> busyLocks(LockAcquire acquire) {
    return acquire.names().stream()
        .filter(name -> model.locks.byName.containsKey(name))
        .map(model.locks.byName::get)
        .filter(lock -> !lock.vacant())
        .toList();
  }

  /** The busy lock that will become free last; null if all are free. */
  @Nullable LastBusyLock longestHeld(LockAcquire acquire) {
    return busyLocks(acquire).stream()
        .map(lock -> new LastBusyLock(lock.name, model.locks.results.held(lock, acquire)))
        .min(Comparator.comparingLong(refusal -> -refusal.held().retryAfterMillis()))
        .orElse(null);
  }

  private Result acquireNew(LockAcquire acquire) {
    List<LockName> names = acquire.names();
    List<Lock> busy = busyLocks(acquire);
    if (!busy.isEmpty() && acquire.request().waitMillis() == 0 && acquire.queueTtlMillis() == 0) {
      return longestHeld(acquire);
    }
    long longestQueue = busy.stream().mapToLong(lock -> lock.queue.size()).max().orElse(-1);
    if (longestQueue >= model.limits.waitersOnLockMax()) {
      return new QueueFull(model.limits.waitersOnLockMax());
    }
    Failure growth = model.quotaRefusal(900L * names.size() + 400);
    if (growth != null) {
      return growth;
    }
    TicketId ticket = new TicketId(model.index, acquire.nonce());
    Waiter waiter = new Waiter(acquire, ticket, model.now);
    for (LockName name : names) {
      Lock lock = model.locks.byName.computeIfAbsent(name, Lock::new);
      if (busy.isEmpty()) {
        model.locks.grant(lock, waiter, false);
      } else {
        model.waiters.enqueue(lock, waiter);
      }
    }
    return model.locks.results.ticket(ticket);
  }
}
