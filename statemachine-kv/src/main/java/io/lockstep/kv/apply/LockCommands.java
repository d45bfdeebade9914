package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command.CancelWait;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Command.LockForce;
import io.lockstep.kv.command.Command.LockRelease;
import io.lockstep.kv.command.Cycle;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.AmbiguousToken;
import io.lockstep.kv.command.Failure.GrantForgotten;
import io.lockstep.kv.command.Failure.GrantLost;
import io.lockstep.kv.command.Failure.KeyLengthInvalid;
import io.lockstep.kv.command.Failure.LocksDiffer;
import io.lockstep.kv.command.Failure.ModeConflict;
import io.lockstep.kv.command.Failure.NotHolder;
import io.lockstep.kv.command.Failure.PermitsDiffer;
import io.lockstep.kv.command.Failure.QueueFull;
import io.lockstep.kv.command.Failure.SemaphoreLimitDiffers;
import io.lockstep.kv.command.Failure.TicketEnded;
import io.lockstep.kv.command.Failure.TicketNotFound;
import io.lockstep.kv.command.Failure.ValueTooLarge;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.GrantReference.ByLease;
import io.lockstep.kv.command.GrantReference.ByToken;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource.ExistingLease;
import io.lockstep.kv.command.LeaseSource.OwnLease;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Permits;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.RenewalResult.Held;
import io.lockstep.kv.command.RenewalResult.Polled;
import io.lockstep.kv.command.RenewalResult.Refused;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.LockForced;
import io.lockstep.kv.command.Result.LockReleased;
import io.lockstep.kv.command.Result.WaitCancelled;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lock.Grant;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.lock.PastGrant;
import io.lockstep.kv.lock.Waiter;
import io.lockstep.kv.lock.WaiterStatus;
import io.lockstep.kv.lock.WaitingRequest;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Commands for locks, elections and semaphores. An acquire request is checked in this order: name,
 * value, lease, mode, limit of the semaphore, whether the lock is free, room in the queue, quota.
 */
final class LockCommands {
  private LockCommands() {}

  static Result acquire(Draft draft, LockAcquire acquire) {
    if (KeyCommands.nameLengthInvalid(acquire.name().text())) {
      return new KeyLengthInvalid(Limits.NAME_BYTES_MAX);
    }
    long valueBytesMax = draft.limits.smallValueBytesMax();
    if (acquire.request().value().length() > valueBytesMax) {
      return new ValueTooLarge(valueBytesMax);
    }
    if (acquire.names().size() > 1) {
      Result result = MultiLocks.acquire(draft, acquire);
      if (result instanceof Failure.LastBusyLock busy) {
        JobRuns.refused(draft, busy.name());
      }
      return result;
    }
    Lock known = draft.locks.get(acquire.name());
    Lock lock = known == null ? Lock.unheld(acquire.name()) : known;
    return switch (acquire.leaseSource()) {
      case OwnLease(long ttlMillis) -> {
        Failure refusal = LeaseCommands.ttlRefusal(draft, ttlMillis);
        yield refusal == null ? grantOrEnqueue(draft, acquire, lock) : refusal;
      }
      case ExistingLease(LeaseId id) -> {
        Lease lease = draft.leases.get(id);
        yield lease == null
            ? LeaseCommands.missingLeaseFailure(draft, id)
            : acquireForLease(draft, acquire, lock, lease);
      }
    };
  }

  static Result release(Draft draft, LockRelease release) {
    Lock lock = draft.locks.get(release.name());
    if (lock == null) {
      return new NotHolder(null);
    }
    if (release.grant() instanceof ByToken(long token) && lock.ambiguous(token)) {
      return new AmbiguousToken(token);
    }
    Grant grant = currentGrant(draft, lock, release.grant());
    if (grant != null) {
      LockGrants.release(draft, grant);
      return new LockReleased(lock.name(), grant.token());
    }
    PastGrant past = lock.past(release.grant());
    if (past == null && draft.level >= 2 && lock.mayHaveForgotten(release.grant())) {
      return new GrantForgotten(draft.results().holder(lock));
    }
    return past == null || past.lost()
        ? draft.results().missingGrantFailure(lock.name(), release.grant())
        : new LockReleased(lock.name(), past.token());
  }

  static Result force(Draft draft, LockForce force) {
    Lock lock = draft.locks.get(force.name());
    Grant latest = lock == null ? null : lock.grants().latest();
    if (lock != null && latest == null && lock.closed() && force.selectsAll()) {
      // No lease holds the lock, but a lock delay keeps it closed: end the delay.
      LockGrants.open(draft, lock);
      return new LockForced(lock.name(), lock.past().getLast().token(), 0);
    }
    if (lock == null || latest == null) {
      return new NotHolder(null);
    }
    List<Grant> ending = selectedGrants(draft, lock, force);
    if (ending.isEmpty()) {
      return new NotHolder(draft.results().holder(lock));
    }
    if (force.selectsAll()) {
      draft.locks = draft.locks.with(lock.opened(draft.now));
    } else if (ending.size() > 1 && draft.level >= Level.TENTH) {
      return new AmbiguousToken(force.token());
    }
    LockGrants.force(draft, ending, force.reason());
    long token = force.selectsAll() ? latest.token() : ending.getFirst().token();
    return new LockForced(lock.name(), token, ending.size());
  }

  private static List<Grant> selectedGrants(Draft draft, Lock lock, LockForce force) {
    LeaseId lease = force.lease();
    if (lease == null) {
      return force.token() == 0
          ? lock.grants().first(lock.grants().size())
          : lock.grants().allByToken(force.token());
    }
    Grant grant = currentGrant(draft, lock, new ByLease(lease));
    return grant == null || force.token() != 0 && force.token() != grant.token()
        ? List.of()
        : List.of(grant);
  }

  static Result cancel(Draft draft, CancelWait cancel) {
    TicketId ticket = cancel.ticket();
    Failure refusal = ticketRefusal(draft, cancel.name(), ticket);
    if (refusal != null) {
      return refusal;
    }
    Long request = cancel.request();
    Grant grant = draft.locks.require(cancel.name()).grants().get(ticket);
    if (grant == null) {
      boolean ended = LockGrants.cancel(draft, ticket, request);
      return ended ? new WaitCancelled(false) : draft.results().ofTicket(ticket);
    }
    if (cancel.keepGrant()) {
      return draft.results().ofTicket(ticket);
    }
    if (request != null && !grant.requests().equals(List.of(request))) {
      LockGrants.removeRequest(draft, ticket, request);
      return draft.results().ofTicket(ticket);
    }
    LockGrants.release(draft, grant);
    return new WaitCancelled(true);
  }

  static Result breakDeadlock(Draft draft, Cycle cycle) {
    draft.meter.search(4L * cycle.links().size());
    if (draft.locks.hasIntact(cycle)) {
      Cycle.Link first = cycle.first();
      Waiter waiter = draft.locks.require(first.waitsFor()).queue().require(first.ticket());
      if (draft.intents.of(waiter).failOnDeadlock()) {
        LockGrants.endDeadlocked(draft, cycle);
      } else if (draft.level >= Level.SEVENTH) {
        draft.contention = draft.contention.with(cycle);
      }
    }
    return new Result.Done();
  }

  /** The result of a poll: the ticket waits, is granted, or has ended. */
  static RenewalResult polled(Draft draft, LockName name, TicketId ticket) {
    Failure refusal = ticketRefusal(draft, name, ticket);
    if (refusal instanceof TicketEnded) {
      return new Refused(draft.intents.endOf(ticket));
    }
    return refusal == null ? new Polled(draft.results().ofTicket(ticket)) : new Refused(refusal);
  }

  /**
   * Handles a poll: extends the ticket's wait if the ticket is still queued. Also marks a
   * disconnected waiter as connected, except where {@link Waiter#mustConfirm} leaves that to the
   * client's node.
   *
   * @param freed collects the locks that the caller must pass to {@link LockGrants#grantNext}
   */
  static void poll(Draft draft, LockName name, TicketId ticket, SortedSet<LockName> freed) {
    if (ticketRefusal(draft, name, ticket) != null) {
      return;
    }
    for (LockName one : draft.tickets.locksOf(ticket)) {
      draft.meter.search(one.text());
      Lock lock = draft.locks.require(one);
      Waiter before = lock.queue().get(ticket);
      if (before != null) {
        Waiter after = before.polled(draft.now);
        draft.replace(lock, before, after);
      }
    }
    WaiterConfirmation.polled(draft, ticket, freed);
  }

  /**
   * Returns null if {@code ticket} waits for {@code lock} or holds it. Otherwise returns {@link
   * TicketEnded} or {@link TicketNotFound}.
   */
  static @Nullable Failure ticketRefusal(Draft draft, LockName lock, TicketId ticket) {
    LockName firstLock = draft.tickets.lockOf(ticket);
    if (firstLock == null && ticket.index() > 0 && ticket.index() < draft.index) {
      return new TicketEnded(ticket);
    }
    return draft.tickets.locksOf(ticket).contains(lock) ? null : new TicketNotFound(ticket);
  }

  /** Renews the lease of the grant that {@code reference} refers to. */
  static RenewalResult renew(Draft draft, LockName name, GrantReference reference) {
    Lock lock = draft.locks.get(name);
    boolean ambiguous =
        lock != null && reference instanceof ByToken(long token) && lock.ambiguous(token);
    Grant grant = lock == null || ambiguous ? null : currentGrant(draft, lock, reference);
    if (lock == null || grant == null) {
      return new Refused(renewalRefusal(draft, name, reference));
    }
    LeaseCommands.renew(draft, draft.leases.require(grant.lease()));
    return new Held(draft.results().granted(lock, grant));
  }

  private static Failure renewalRefusal(Draft draft, LockName name, GrantReference reference) {
    Failure refusal = draft.results().missingGrantFailure(name, reference);
    boolean lost = refusal instanceof GrantLost;
    return !lost && reference instanceof ByLease(LeaseId id) && draft.leases.get(id) == null
        ? LeaseCommands.missingLeaseFailure(draft, id)
        : refusal;
  }

  /**
   * The current grant that {@code reference} refers to; null if there is none. The caller must
   * ensure that a token in {@code reference} is not shared by several grants.
   */
  static @Nullable Grant currentGrant(Draft draft, Lock lock, GrantReference reference) {
    return switch (reference) {
      case ByToken(long token) -> lock.grants().firstByToken(token);
      case ByLease(LeaseId id) -> {
        Lease lease = draft.leases.get(id);
        TicketId ticket = lease == null ? null : lease.locks().get(lock.name());
        yield ticket == null ? null : lock.grants().require(ticket);
      }
    };
  }

  private static Result acquireForLease(Draft draft, LockAcquire acquire, Lock lock, Lease lease) {
    TicketId held = lease.locks().get(lock.name());
    if (held != null) {
      Grant grant = lock.grants().require(held);
      Failure conflict = conflict(draft, acquire, held, grant.request());
      if (conflict != null) {
        return conflict;
      }
      LockGrants.addRequest(draft, lock, held, acquire.nonce());
      return draft.results().granted(lock, grant);
    }
    TicketId ticket = lease.waitingFor().get(lock.name());
    if (ticket == null) {
      return grantOrEnqueue(draft, acquire, lock);
    }
    Waiter before = lock.queue().require(ticket);
    Failure conflict = conflict(draft, acquire, ticket, before.request());
    if (conflict != null) {
      return conflict;
    }
    addRequest(draft, lock, before, acquire);
    LockGrants.grantNext(draft, draft.locks.require(lock.name()));
    return draft.results().ofTicket(ticket);
  }

  /**
   * Adds a repeated acquire request from the same lease to an existing waiter. Does nothing if the
   * new request has no wait time.
   */
  static void addRequest(Draft draft, Lock lock, Waiter before, LockAcquire again) {
    if (again.ticketWaitMillis() > 0) {
      Waiter after = before.refreshed(again, draft.now);
      draft.replace(lock, before, after);
      draft.tickets = draft.tickets.withLastContact(after.requests().getLast().server(), draft.now);
    }
  }

  /**
   * Compares a repeated acquire request with the {@code first} one of the same lease. Returns a
   * failure if the names, the mode or the permits differ; otherwise null.
   */
  private static @Nullable Failure conflict(
      Draft draft, LockAcquire acquire, TicketId ticket, LockRequest first) {
    Permits permits = first.permits();
    Permits wanted = acquire.request().permits();
    if (!draft.tickets.locksOf(ticket).equals(acquire.names())) {
      return new LocksDiffer(acquire.name());
    }
    if (first.mode() != acquire.request().mode()) {
      return new ModeConflict(first.mode());
    }
    if (wanted.limit() != permits.limit()) {
      return new SemaphoreLimitDiffers(wanted.limit(), permits.limit());
    }
    return wanted.count() == permits.count() ? null : new PermitsDiffer(permits.count());
  }

  private static Result grantOrEnqueue(Draft draft, LockAcquire acquire, Lock lock) {
    Permits permits = acquire.request().permits();
    if (!lock.idle() && lock.limit() != permits.limit()) {
      return new SemaphoreLimitDiffers(permits.limit(), lock.limit());
    }
    boolean free = isFree(draft.rules, lock, acquire.request());
    if (!free && acquire.ticketWaitMillis() == 0) {
      JobRuns.refused(draft, lock.name());
      return draft.results().held(lock, permits);
    }
    long waitersMax = draft.limits.waitersOnLockMax();
    boolean full =
        free
            ? lock.grants().size() >= LockGrants.holdersMax(draft)
            : lock.queue().size() >= waitersMax;
    if (full) {
      return new QueueFull(waitersMax);
    }
    Failure refusal =
        draft.growthRefusal(
            Lock.WEIGHT_BYTES + Lease.WEIGHT_BYTES + acquire.request().value().length());
    if (refusal != null) {
      return refusal;
    }
    Waiter waiter = newWaiter(draft, acquire, lock.name());
    JobRuns.requested(draft, lock.name(), waiter.ticket());
    draft.intents = draft.intents.with(waiter.ticket(), acquire.intent());
    if (free) {
      LockGrants.grantAtOnce(draft, lock, waiter);
      Lock granted = draft.locks.require(lock.name());
      Grant grant = granted.grants().require(waiter.ticket());
      return draft.results().granted(granted, grant);
    }
    LockGrants.enqueue(draft, lock, waiter);
    LockGrants.grantNext(draft, draft.locks.require(lock.name()));
    return draft.results().ofTicket(waiter.ticket());
  }

  /**
   * Whether a new request can be granted at once. A new request never overtakes connected waiters.
   */
  static boolean isFree(SafetyRules rules, Lock lock, LockRequest request) {
    if (lock.vacant()) {
      return true;
    }
    return request.mode() == LockMode.SHARED
        && !lock.closed()
        && lock.queue().noneConnected()
        && !lock.grants().exclusive()
        && (lock.name().kind() != LockKind.SEMAPHORE
            || rules.fits(request.permits(), lock.permitsFree()));
  }

  static Waiter newWaiter(Draft draft, LockAcquire acquire, LockName name) {
    return new Waiter(
        new TicketId(draft.index, acquire.nonce()),
        name,
        acquire.leaseSource(),
        acquire.request().queued(),
        draft.now,
        List.of(WaitingRequest.of(acquire, draft.now)),
        new WaiterStatus.Connected());
  }
}
