package io.lockstep.kv.model;

import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.AmbiguousToken;
import io.lockstep.kv.command.Failure.GrantLost;
import io.lockstep.kv.command.Failure.LockHeld;
import io.lockstep.kv.command.Failure.NotHolder;
import io.lockstep.kv.command.Failure.TicketEnded;
import io.lockstep.kv.command.Failure.TicketNotFound;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.HolderInfo;
import io.lockstep.kv.command.LockBusyReason;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lock.GrantEnd;
import io.lockstep.kv.lock.PastGrant;
import io.lockstep.kv.model.ModelLocks.Grant;
import io.lockstep.kv.model.ModelLocks.Lock;
import io.lockstep.kv.model.ModelLocks.Waiter;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The results of requests for locks. */
public final class ModelLockResults {
  private final KvModel model;

  ModelLockResults(KvModel model) {
    this.model = model;
  }

  /** The current state of a ticket. */
  public Result ticket(TicketId ticket) {
    return ticket(ticket, model.index);
  }

  Result ticket(TicketId ticket, long lastIndex) {
    List<LockName> names = names(ticket);
    if (!names.isEmpty()) {
      return stateOf(names, ticket);
    }
    return ticket.index() > 0 && ticket.index() <= lastIndex
        ? new TicketEnded(ticket)
        : new TicketNotFound(ticket);
  }

  /** The locks that a ticket holds or waits for. */
  List<LockName> names(TicketId ticket) {
    return model.locks.byName.values().stream()
        .filter(lock ->
            lock.find(one -> one.ticket().equals(ticket)) != null
                || ModelWaiters.find(lock, ticket) != null)
        .map(lock -> lock.name)
        .toList();
  }

  private Result stateOf(List<LockName> names, TicketId ticket) {
    Lock first = model.locks.byName.get(names.getFirst());
    List<LockName> also = names.subList(1, names.size());
    Grant grant = first.find(one -> one.ticket().equals(ticket));
    if (grant != null) {
      return granted(first, grant).with(also).of(grant.waiter().acquire.request().permits());
    }
    Waiter waiter = ModelWaiters.find(first, ticket);
    long position =
        names.stream()
            .mapToLong(name -> model.locks.byName.get(name).queue.indexOf(waiter) + 1)
            .max()
            .orElseThrow();
    return new LockQueued(
        first.name, ticket, waiter.lease(), position, waiter.deadline() - model.now, also);
  }

  LockGranted granted(Lock lock, Grant grant) {
    return new LockGranted(
        lock.name,
        grant.mode(),
        grant.token(),
        grant.lease(),
        grant.ticket(),
        model.leases.get(grant.lease()).ttl,
        model.leases.expiresIn(grant.lease()));
  }

  LockHeld held(Lock lock, LockAcquire acquire) {
    HolderInfo holder =
        ModelPermits.isSemaphore(lock) && lock.noneConnected()
            ? holderInfo(
                ModelPermits.endingForRequest(
                    lock, acquire, grant -> model.leases.expiresIn(grant.lease())))
            : holderInfo(lock);
    long delayMillis = remainingDelayMillis(lock);
    if (holder == null && delayMillis > 0) {
      return new LockHeld(LockBusyReason.DELAY, null, delayMillis, lock.queue.size());
    }
    if (holder == null) {
      Waiter first =
          lock.nextWaiter != null && !lock.nextWaiter.isDisconnected()
              ? lock.nextWaiter
              : lock.queue.stream()
                  .filter(waiter -> !waiter.isDisconnected())
                  .findFirst()
                  .orElseThrow();
      long endMillis =
          first.status == ModelConfirmations.Status.CONFIRMING
              ? first.confirmingMillis + 1_000
              : first.deadline();
      long remainingMillis = Math.max(0, endMillis - model.now);
      return new LockHeld(LockBusyReason.RESERVED, null, remainingMillis + 1, lock.queue.size());
    }
    return new LockHeld(
        lock.queue.isEmpty() ? LockBusyReason.HELD : LockBusyReason.QUEUED,
        holder,
        Math.max(
            ModelPermits.isSemaphore(lock) ? holder.expiresInMillis() + 1 : lastEndMillis(lock),
            delayMillis),
        lock.queue.size());
  }

  /** The time until the leases of all holders have expired and their lock delays have passed. */
  private long lastEndMillis(Lock lock) {
    return lock.grants.stream()
        .mapToLong(grant -> {
          long expiresIn = model.leases.expiresIn(grant.lease());
          long delay = grant.waiter().delay;
          return Math.max(Math.max(0, expiresIn) + 1, delay > 0 ? expiresIn + delay + 2 : 0);
        })
        .max()
        .orElseThrow();
  }

  public long remainingDelayMillis(Lock lock) {
    return lock.delayEnd == 0 ? 0 : Math.max(0, lock.delayEnd - model.now) + 1;
  }

  /** The failure for a {@code claim} that matches no current grant. */
  Failure lost(LockName name, GrantReference claim) {
    Lock lock = model.locks.byName.get(name);
    if (lock == null) {
      return new NotHolder(null);
    }
    if (claim instanceof GrantReference.ByToken by && lock.ambiguous(by.token())) {
      return new AmbiguousToken(by.token());
    }
    for (PastGrant past : lock.past.reversed()) {
      if (ModelLocks.matches(claim, past.token(), past.lease())) {
        return past.lost() ? new GrantLost(past.token()) : new NotHolder(holderInfo(lock));
      }
    }
    return new NotHolder(holderInfo(lock));
  }

  /** Returns the grant whose lease has the latest deadline. The smallest ticket breaks a tie. */
  public @Nullable Grant lastDue(Lock lock) {
    return lock.grants.stream()
        .min(
            Comparator.comparingLong((Grant grant) -> -model.leases.expiresIn(grant.lease()))
                .thenComparing(Grant::ticket))
        .orElse(null);
  }

  public @Nullable HolderInfo holderInfo(Lock lock) {
    Grant grant = lastDue(lock);
    return grant == null ? null : holderInfo(grant);
  }

  public HolderInfo holderInfo(Grant grant) {
    return new HolderInfo(
        grant.owner(),
        grant.token(),
        grant.lease(),
        grant.token(),
        Math.max(0, model.leases.expiresIn(grant.lease())));
  }

  PastGrant pastGrant(ModelLocks.Grant ended, GrantEnd end, String reason) {
    return new PastGrant(
        ended.token(),
        ended.lease(),
        ended.mode(),
        ended.owner(),
        end,
        ended.tokenShared(),
        ended.since(),
        model.now,
        reason,
        model.access.pastUser(ended.lease()));
  }
}
