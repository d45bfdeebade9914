package io.lockstep.kv.apply;

import io.lockstep.kv.command.Cycle;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource.ExistingLease;
import io.lockstep.kv.command.LeaseSource.OwnLease;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.LostGrant;
import io.lockstep.kv.command.RunResult;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lease.LeaseKind;
import io.lockstep.kv.lock.Grant;
import io.lockstep.kv.lock.GrantEnd;
import io.lockstep.kv.lock.IntentTable;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.lock.Waiter;
import io.lockstep.kv.lock.WaitingRequest;
import io.lockstep.kv.watch.Event.LeaseEnd;
import io.lockstep.kv.watch.Event.LockChange;
import io.lockstep.kv.watch.LockTimes;
import io.lockstep.kv.watch.LockTimes.Outcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Grants locks, ends grants, and removes waiters. When a grant ends or a waiter is removed, {@link
 * #grantNext} grants the lock to the next waiter, or to all next waiters that can share it. A
 * ticket for several locks waits in all their queues, and gets all the locks once it is first in
 * each queue.
 */
final class LockGrants {
  private LockGrants() {}

  /** Grants a lock to a request that need not wait. */
  static void grantAtOnce(Draft draft, Lock lock, Waiter waiter) {
    grant(draft, lock, waiter, false);
  }

  static void enqueue(Draft draft, Lock lock, Waiter waiter) {
    LeaseId lease = waiter.lease();
    if (lease != null) {
      draft.leases =
          draft.leases.with(draft.leases.require(lease).withWaiter(lock.name(), waiter.ticket()));
    }
    Lock longer = lock.withWaiter(waiter);
    draft.locks = draft.locks.with(longer);
    draft.tickets = draft.tickets.with(waiter, draft.now);
    draft.lockChanged(LockChange.QUEUE, longer, longer.grants().latest(), "", null);
  }

  /** Releases all locks of a grant. If the lease was created for this grant, the lease ends too. */
  static void release(Draft draft, Grant grant) {
    if (grant.ownsLease()) {
      LeaseCommands.end(draft, draft.leases.require(grant.lease()), LeaseEnd.RELEASED);
    } else {
      List<LockName> names = removeFromAllLocks(draft, grant, GrantEnd.RELEASED, "");
      grantNext(draft, names);
    }
  }

  /** Releases a grant, and grants the lock to {@code next}, which must be eligible. */
  static void transfer(Draft draft, Lock lock, Grant grant, Waiter next) {
    draft.locks = draft.locks.with(lock.withNextWaiter(next.ticket()));
    release(draft, grant);
  }

  /** Ends the grant of a lease that has ended. The caller must call {@link #grantNext}. */
  static void endGrant(
      Draft draft, Lock lock, TicketId ticket, GrantEnd end, String reason, String user) {
    removeGrant(draft, lock, lock.grants().require(ticket), end, reason, user);
  }

  /**
   * Removes a grant from all its locks and returns their names. The caller must pass them to {@link
   * #grantNext}.
   */
  private static List<LockName> removeFromAllLocks(
      Draft draft, Grant grant, GrantEnd end, String reason) {
    List<LockName> names = draft.tickets.locksOf(grant.ticket());
    String user = draft.access.pastUser(grant.lease(), draft.level);
    for (LockName name : names) {
      Lock lock = draft.locks.require(name);
      Lease lease = draft.leases.require(grant.lease()).withoutLock(name);
      if (end.lost() && draft.level >= Level.THIRD) {
        lease = lease.withLost(LostGrant.of(name, grant.token()));
      }
      draft.leases = draft.leases.withLockChanged(lease, name);
      removeGrant(draft, lock, lock.grants().require(grant.ticket()), end, reason, user);
    }
    return names;
  }

  private static void removeGrant(
      Draft draft, Lock lock, Grant grant, GrantEnd end, String reason, String user) {
    Lock ended = lock.ended(grant, end, reason, draft.now, user);
    Lock rest =
        end == GrantEnd.EXPIRED
            ? ended.closedUntil(draft.rules.closedUntil(grant, draft.now))
            : ended;
    draft.locks = draft.locks.with(rest);
    draft.tickets = draft.tickets.without(grant.ticket(), lock.name());
    draft.access = draft.access.withoutTicket(grant.ticket());
    draft.intents = draft.intents.without(grant.ticket());
    JobRuns.ended(draft, lock.name(), grant, end);
    if (rest.grants().isEmpty()) {
      draft.contention = draft.contention.withRefusals(lock.name(), 0);
    }
    LockChange change =
        switch (end) {
          case RELEASED, REVOKED -> LockChange.RELEASED;
          case EXPIRED -> LockChange.EXPIRED;
          case FORCED -> LockChange.FORCED;
        };
    // Only the holder knows how its work has ended.
    RunResult result = change == LockChange.RELEASED ? draft.run.result() : RunResult.UNKNOWN;
    draft.lockChanged(
        change,
        rest,
        grant,
        end == GrantEnd.FORCED ? reason : "",
        LockEvents.timesOfEnd(grant, end, draft.now).with(result));
  }

  /**
   * Forces grants to end. A grant for several locks loses all of them. If a lease was created for
   * one of the grants, it ends with everything it holds. Other leases stay alive.
   */
  static void force(Draft draft, List<Grant> ending, String reason) {
    SortedSet<LockName> freed = new TreeSet<>();
    for (Grant grant : ending) {
      freed.addAll(removeFromAllLocks(draft, grant, GrantEnd.FORCED, reason));
    }
    List<LeaseId> ownLeases = ending.stream().filter(Grant::ownsLease).map(Grant::lease).toList();
    // Remove their waiters first, so that none of these leases gets another lock before it ends.
    ownLeases.forEach(id -> removeWaitersOf(draft, id, freed));
    ownLeases.forEach(id ->
        LeaseCommands.endWithLocks(
            draft, draft.leases.require(id), LeaseEnd.REVOKED, GrantEnd.FORCED, reason, freed));
    grantNext(draft, freed);
  }

  private static void removeWaitersOf(Draft draft, LeaseId id, SortedSet<LockName> freed) {
    for (var queued : draft.leases.require(id).waitingFor()) {
      Lock lock = draft.locks.require(queued.key());
      if (lock.queue().get(queued.value()) != null) {
        WaitOutcome.storeLeaseEnd(draft, id, queued.value());
        removeWaiter(draft, lock, queued.value());
        freed.add(queued.key());
      }
    }
  }

  /** Ends the lock delay and grants the lock to the next waiters. */
  static void open(Draft draft, Lock lock) {
    Lock opened = lock.opened(draft.now);
    draft.locks = draft.locks.with(opened);
    grantNext(draft, opened);
  }

  /** Ends the wait of the first waiter of a cycle. */
  static void endDeadlocked(Draft draft, Cycle cycle) {
    TicketId ticket = cycle.first().ticket();
    draft.intents = draft.intents.with(new IntentTable.Broken(draft.index, cycle));
    grantNext(draft, removeFromAllQueues(draft, ticket));
  }

  /** Ends the wait of a ticket that has timed out. */
  static void endWait(Draft draft, TicketId ticket) {
    WaitOutcome outcome = WaitOutcome.of(draft, ticket);
    grantNext(draft, removeFromAllQueues(draft, ticket));
    if (outcome != null) {
      outcome.store(draft);
    }
  }

  /**
   * Cancels the acquire request {@code nonce} of a ticket, or all of them if {@code nonce} is null.
   * Returns whether that has ended the ticket.
   */
  static boolean cancel(Draft draft, TicketId ticket, @Nullable Long nonce) {
    WaitOutcome outcome = WaitOutcome.of(draft, ticket);
    List<LockName> names =
        removeRequests(draft, ticket, request -> nonce == null || request.nonce() == nonce);
    grantNext(draft, names);
    if (outcome != null) {
      outcome.store(draft);
    }
    return !names.isEmpty();
  }

  /** Ends some acquire requests of a waiting ticket. */
  static void endRequests(Draft draft, TicketId ticket, Predicate<WaitingRequest> ended) {
    grantNext(draft, removeRequests(draft, ticket, ended));
  }

  /**
   * Removes the matching requests from a ticket. If none remains, the ticket leaves its queues and
   * the names of its locks are returned. Otherwise returns an empty list.
   */
  private static List<LockName> removeRequests(
      Draft draft, TicketId ticket, Predicate<WaitingRequest> removed) {
    for (LockName name : draft.tickets.locksOf(ticket)) {
      Lock lock = draft.locks.require(name);
      Waiter before = lock.queue().require(ticket);
      Waiter after = before.without(removed, draft.now);
      if (after == null) {
        return removeFromAllQueues(draft, ticket);
      }
      draft.replace(lock, before, after);
    }
    return List.of();
  }

  /**
   * Ends the acquire requests that clients sent to {@code server}, except those with {@code
   * keepWaiting}. If the step does not cover them all, the node counts as silent, so that further
   * steps follow.
   */
  static void endRequestsOf(Draft draft, Server server, ExpiryStep step) {
    SortedSet<LockName> freed = new TreeSet<>();
    boolean unfinished = false;
    for (TicketId ticket : draft.tickets.ticketsOf(server).keys()) {
      unfinished = !step.take(draft.tickets.locksOf(ticket).size());
      if (unfinished) {
        break;
      }
      freed.addAll(removeRequests(draft, ticket, request -> request.endsWith(server)));
    }
    long silentMillis = Math.max(0, draft.now - draft.limits.serverSilenceMillis() - 1);
    if (unfinished && draft.tickets.contactedAfter(server, silentMillis)) {
      draft.tickets = draft.tickets.withLastContact(server, silentMillis);
    }
    grantNext(draft, freed);
  }

  /** Adds a repeated acquire request to the grant that its lease already holds. */
  static void addRequest(Draft draft, Lock lock, TicketId ticket, long nonce) {
    Grant grant = lock.grants().require(ticket);
    draft.locks = draft.locks.with(lock.withGrant(grant.withRequest(nonce)));
  }

  /** Removes one acquire request from a grant that several requests share. */
  static void removeRequest(Draft draft, TicketId ticket, long nonce) {
    for (LockName name : draft.tickets.locksOf(ticket)) {
      Lock lock = draft.locks.require(name);
      Grant grant = lock.grants().require(ticket);
      draft.locks = draft.locks.with(lock.withGrant(grant.withoutRequest(nonce)));
    }
  }

  /**
   * Removes a ticket from all its queues and returns the names of the locks. The caller must pass
   * them to {@link #grantNext}.
   */
  private static List<LockName> removeFromAllQueues(Draft draft, TicketId ticket) {
    List<LockName> names = draft.tickets.locksOf(ticket);
    for (LockName name : names) {
      removeWaiter(draft, draft.locks.require(name), ticket);
    }
    return names;
  }

  private static void removeWaiter(Draft draft, Lock lock, TicketId ticket) {
    LeaseId lease = lock.queue().require(ticket).lease();
    if (lease != null) {
      draft.leases = draft.leases.with(draft.leases.require(lease).withoutWaiter(lock.name()));
    }
    removeFromQueue(draft, lock, ticket);
  }

  /** Removes a waiter whose lease has ended. The caller must call {@link #grantNext}. */
  static void removeFromQueue(Draft draft, Lock lock, TicketId ticket) {
    Waiter waiter = lock.queue().require(ticket);
    if (waiter.lease() == null) {
      draft.access = draft.access.withoutLease(waiter.futureLease());
    }
    Lock rest = lock.withoutWaiter(ticket, draft.now);
    draft.locks = draft.locks.with(rest);
    draft.tickets = draft.tickets.replace(waiter, null).without(ticket, lock.name());
    draft.access = draft.access.withoutTicket(ticket);
    draft.intents = draft.intents.without(ticket);
    Outcome outcome = draft.intents.broken().contains(ticket) ? Outcome.DEADLOCK : Outcome.GAVE_UP;
    LockTimes times =
        new LockTimes(outcome, draft.now - waiter.sinceMillis(), 0, waiter.request().owner());
    if (draft.contention.deadlocked().contains(ticket)) {
      draft.contention = draft.contention.withoutWait(ticket);
      times = times.with(RunResult.DEADLOCK);
    }
    draft.lockChanged(LockChange.QUEUE, rest, rest.grants().latest(), "", times);
  }

  /**
   * Grants several locks to their next waiters. Call it once, after all other changes, because it
   * can close the revision.
   */
  static void grantNext(Draft draft, Collection<LockName> freed) {
    freed.forEach(name -> grantNext(draft, draft.locks.require(name)));
  }

  /**
   * Grants a lock to its next waiters, in three steps: find those that are eligible, begin to
   * confirm those that may be disconnected, and grant the lock to the others.
   */
  static void grantNext(Draft draft, Lock lock) {
    draft.meter.search(lock.name().text());
    List<Waiter> confirmed = new ArrayList<>();
    for (Waiter waiter : nextWaiters(draft, lock)) {
      if (mustConfirm(draft, waiter)) {
        WaiterConfirmation.begin(draft, waiter);
      } else {
        confirmed.add(waiter);
      }
    }
    boolean sharesRevision = draft.level < Level.ELEVENTH;
    for (int i = 0; i < confirmed.size(); i++) {
      if (i > 0 && !sharesRevision) {
        draft.closeRevision(); // The revision of a grant is its token.
      }
      Waiter waiter = confirmed.get(i);
      draft.tickets = draft.tickets.replace(waiter, null);
      for (LockName name : draft.tickets.locksOf(waiter.ticket())) {
        Lock one = draft.locks.require(name);
        boolean tokenShared = sharesRevision && confirmed.size() > 1;
        grant(draft, one, one.queue().require(waiter.ticket()), tokenShared);
      }
      IdempotentRequests.markGranted(draft, waiter.ticket());
    }
  }

  /** Whether a waiter must be confirmed before it is granted a lock. */
  static boolean mustConfirm(Draft draft, Waiter waiter) {
    return !waiter.ticket().equals(draft.confirmedTicket)
        && draft.rules.mustConfirm(waiter, draft.now);
  }

  /**
   * Whether a waiter can be granted a lock now: it is not disconnected, and neither its lease nor
   * its wait expires in the current log entry.
   */
  static boolean isEligible(Draft draft, Waiter waiter) {
    draft.meter.visit(waiter.requests().size());
    if (waiter.isDisconnected()) {
      return false;
    }
    long silentSince = draft.now - draft.limits.serverSilenceMillis();
    for (WaitingRequest request : waiter.requests()) {
      if (!draft.rules.due(draft.now, request.deadlineMillis())
          && (request.keepWaiting()
              || draft.tickets.lastContactMillis(request.server()) >= silentSince)) {
        return draft.rules.mayBeGranted(waiter, draft.leases, draft.now);
      }
    }
    return false;
  }

  /** The eligible waiters that can hold the lock together with its current holders. */
  private static List<Waiter> nextWaiters(Draft draft, Lock lock) {
    if (lock.queue().isEmpty() || lock.grants().exclusive() || lock.closed()) {
      return List.of();
    }
    Waiter reservedFor = lock.nextWaiter() == null ? null : lock.queue().get(lock.nextWaiter());
    if (reservedFor != null && lock.grants().isEmpty() && isEligible(draft, reservedFor)) {
      return List.of(reservedFor);
    }
    return lock.name().kind() == LockKind.SEMAPHORE
        ? nextForPermits(draft, lock)
        : nextForLock(draft, lock);
  }

  private static List<Waiter> nextForLock(Draft draft, Lock lock) {
    List<Waiter> next = new ArrayList<>();
    EligibleWaiters eligible = new EligibleWaiters(draft, lock);
    long room = holdersMax(draft) - lock.grants().size();
    Waiter waiter = room > 0 ? eligible.next() : null;
    while (waiter != null && waiter.request().mode() == LockMode.SHARED) {
      next.add(waiter);
      eligible.take();
      waiter = next.size() < room ? eligible.next() : null;
    }
    boolean free = next.isEmpty() && lock.grants().isEmpty();
    if (waiter != null && free && isFirstAtOtherLocks(draft, lock, waiter)) {
      next.add(waiter);
    }
    return next;
  }

  /** A waiter that wants more permits than are free blocks those behind it. */
  private static List<Waiter> nextForPermits(Draft draft, Lock lock) {
    List<Waiter> next = new ArrayList<>();
    EligibleWaiters eligible = new EligibleWaiters(draft, lock);
    long free = lock.permitsFree();
    long room = holdersMax(draft) - lock.grants().size();
    Waiter waiter = room > 0 ? eligible.next() : null;
    while (waiter != null && draft.rules.fits(waiter.request().permits(), free)) {
      free -= waiter.request().permits().count();
      next.add(waiter);
      eligible.take();
      waiter = next.size() < room ? eligible.next() : null;
    }
    return next;
  }

  /**
   * Whether a waiter that is first in the queue of {@code lock} can also get all other locks of its
   * ticket now. Until it can, it blocks the waiters behind it in each queue (see {@link
   * MultiLocks}).
   */
  private static boolean isFirstAtOtherLocks(Draft draft, Lock lock, Waiter waiter) {
    for (LockName name : draft.tickets.locksOf(waiter.ticket())) {
      draft.meter.search(name.text());
      Lock other = draft.locks.require(name);
      if (!name.equals(lock.name())
          && !draft.rules.isTurn(other, firstEligible(draft, other), waiter)) {
        return false;
      }
    }
    return true;
  }

  private static @Nullable TicketId firstEligible(Draft draft, Lock lock) {
    Waiter first = new EligibleWaiters(draft, lock).next();
    return first == null ? null : first.ticket();
  }

  /** The maximum number of holders of one lock. */
  static long holdersMax(Draft draft) {
    return Math.max(1, draft.limits.waitersOnLockMax());
  }

  /** Grants one lock. If the request asked for its own lease, that lease starts now. */
  private static void grant(Draft draft, Lock lock, Waiter waiter, boolean tokenShared) {
    TicketId ticket = waiter.ticket();
    Lease lease =
        switch (waiter.holder()) {
          case ExistingLease(LeaseId id) -> draft.leases.require(id).withoutWaiter(lock.name());
          case OwnLease(long ttlMillis) -> {
            LeaseId id = new LeaseId(ticket.index(), ticket.nonce());
            Lease started = draft.leases.get(id);
            yield started == null
                ? draft.newLease(id, ttlMillis, LeaseKind.OF_LOCK, List.of())
                : started;
          }
        };
    LockRequest request = waiter.request().granted();
    draft.leases =
        draft.leases.withLockChanged(lease.withLock(lock.name(), ticket, request), lock.name());
    Grant grant =
        new Grant(
            ticket,
            lease.id(),
            request,
            draft.rules.token(lock, draft.nextRevision()),
            tokenShared,
            draft.now,
            draft.level >= Level.SIXTH ? draft.now - waiter.sinceMillis() : 0,
            waiter.nonces());
    Lock granted = lock.granted(grant);
    draft.locks = draft.locks.with(granted);
    draft.tickets = draft.tickets.withTicket(ticket, lock.name());
    draft.intents = draft.intents.granted(lock.name(), grant);
    draft.contention = draft.contention.withoutWait(ticket);
    JobRuns.granted(draft, lock.name(), grant);
    LockTimes times = new LockTimes(Outcome.GRANTED, grant.waitedMillis(), 0, "");
    draft.lockChanged(LockChange.ACQUIRED, granted, grant, "", times);
  }
}
