package io.lockstep.kv.apply;

import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lease.LeaseKind;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.lock.Waiter;
import io.lockstep.kv.lock.WaiterStatus;
import io.lockstep.kv.map.MapEntries;
import io.lockstep.kv.primitive.StoredAnswer;
import io.lockstep.kv.watch.Event.LeaseEnd;
import io.lockstep.raft.EntryKind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Ends everything whose deadline has passed. This is the first step when an entry is applied. The
 * order is:
 *
 * <ol>
 *   <li>Waits that timed out, ordered by (deadline, ticket), each with its own revision. They come
 *       first, so that no waiter is granted a lock after its timeout.
 *   <li>Acquire requests of clients that are connected to a silent node, with one revision for each
 *       node.
 *   <li>Confirmations of waiters that timed out, in the order in which they began.
 *   <li>Leases, ordered by (deadline, id), with one revision for each lease that holds something.
 *   <li>Lock delays, ordered by (end, name), with one revision for each lock that is granted.
 *   <li>Replaced public keys, once all grants signed with them must have ended.
 *   <li>Containers and nodes with a TTL, with one revision for each. No request depends on them, so
 *       commands leave them to the leader's empty entries unless they are long overdue.
 * </ol>
 *
 * <p>Before these steps, idle locks and old stored answers are removed. No watch reports these
 * removals. An entry removes at most {@link #REMOVALS_MAX} of each, and the leader never appends an
 * entry only to remove them.
 *
 * <p>From {@link Level#THIRD} on, one entry ends only a step of the leases that are due, so that
 * many leases do not delay other requests. The leader appends an empty entry for each further step.
 * Commands in between end only the {@link OverdueDependencies} of their own.
 *
 * <p>From {@link Level#FOURTH} on, waits, confirmations and lock delays end in steps too. If a step
 * leaves leases behind, another one ends the leases with locks, because other clients wait for
 * these.
 */
final class Expiry {
  /** One entry removes at most this many idle locks and this many stored answers. */
  static final int REMOVALS_MAX = 64;

  /**
   * If a lease is overdue for longer, each command ends a step of leases too. This slows down
   * clients that create leases faster than the steps end them.
   */
  static final long OVERDUE_MILLIS_MAX = 10_000;

  /** During a backlog, a command ends only this fraction of a step of waits. */
  private static final long BACKLOG_STEP_DIVISOR = 50;

  private Expiry() {}

  /**
   * Ends what is due at the start of an entry.
   *
   * @param before the state before the entry
   */
  static void run(Draft draft, State before, EntryKind kind) {
    removeOldAnswers(draft);
    removeIdleLocks(draft);
    draft.skipped = new SkippedWaiters();
    long size = draft.level < Level.THIRD ? Long.MAX_VALUE : draft.rules.expiryStep();
    long waits = leavesBacklog(kind, before.overdueMillis()) ? size / BACKLOG_STEP_DIVISOR : size;
    endWaits(draft, ExpiryStep.ofWaits(draft, waits));
    endRequestsOf(draft, silentServers(draft), ExpiryStep.ofWaits(draft, waits));
    timeOutConfirmations(draft, ExpiryStep.ofWaits(draft, waits));
    if (!leavesBacklog(kind, before.clusterTimeMillis() - before.leases().firstDeadlineMillis())) {
      endLeases(draft, new ExpiryStep(draft, size));
      if (draft.level >= Level.FOURTH) {
        endLeasesWithLocks(draft, new ExpiryStep(draft, size));
      }
    }
    endDelays(draft, ExpiryStep.ofWaits(draft, waits));
    draft.skipped = null;
    MemberCommands.removeExpiredKeys(draft);
    if (kind != EntryKind.COMMAND || draft.tree.firstDueMillis() < draft.now - OVERDUE_MILLIS_MAX) {
      ZnodeChanges.removeDue(draft, new ExpiryStep(draft, size));
    }
  }

  /** Whether an entry leaves a backlog of this age to the leader's empty entries. */
  private static boolean leavesBacklog(EntryKind kind, long overdueMillis) {
    return kind == EntryKind.COMMAND && overdueMillis > 0 && overdueMillis <= OVERDUE_MILLIS_MAX;
  }

  /**
   * Ends the overdue objects that {@code request} depends on. Returns false if some remain, because
   * they are too many for one entry. The request must not be executed then.
   */
  static boolean endDependenciesOf(Draft draft, Request request) {
    if (draft.level < Level.FOURTH
        ? !hasDueLease(draft)
        : !draft.rules.due(draft.now, draft.state().nextDueMillis())) {
      return true;
    }
    OverdueDependencies overdue = OverdueDependencies.of(draft, request);
    ExpiryStep step = new ExpiryStep(draft, Long.MAX_VALUE);
    draft.skipped = new SkippedWaiters();
    if (overdue == null) {
      endWaits(draft, step);
      endRequestsOf(draft, silentServers(draft), step);
      timeOutConfirmations(draft, step);
      endLeases(draft, step);
      endDelays(draft, step);
    } else {
      endDependencies(draft, overdue, step);
    }
    draft.skipped = null;
    return step.isComplete();
  }

  private static void endDependencies(Draft draft, OverdueDependencies overdue, ExpiryStep step) {
    for (Waiter waiter : overdue.waits) {
      if (step.take(1)) {
        endWait(draft, waiter.ticket());
      }
    }
    endRequestsOf(draft, overdue.servers, step);
    for (Waiter found : overdue.ofSilentServers) {
      if (current(draft, found) != null && step.take(1)) {
        LockGrants.endRequests(draft, found.ticket(), overdue::isOfSilentServer);
        draft.closeRevision();
      }
    }
    for (Waiter found : overdue.confirmations) {
      Waiter waiter = current(draft, found);
      if (waiter != null && isConfirmationDue(draft, waiter) && step.take(1)) {
        timeOutConfirmation(draft, waiter);
      }
    }
    for (Lease lease : overdue.leases) {
      if (step.take(1)) {
        end(draft, draft.leases.require(lease.id()));
      }
    }
    for (LockName name : overdue.delays) {
      // An expired holder may have extended the delay.
      Lock lock = draft.locks.require(name);
      if (isDelayDue(draft, lock) && step.take(1)) {
        endDelay(draft, lock);
      }
    }
  }

  /** The waiter as it is now; null if it has left its queue during this entry. */
  private static @Nullable Waiter current(Draft draft, Waiter waiter) {
    return draft.locks.require(waiter.lock()).queue().get(waiter.ticket());
  }

  private static void removeOldAnswers(Draft draft) {
    for (int i = 0; i < REMOVALS_MAX; i++) {
      StoredAnswer oldest = draft.requests.oldest();
      if (oldest == null
          || draft.now - oldest.clusterTimeMillis() <= draft.limits.storedAnswerMillisMax()) {
        return;
      }
      draft.requests = draft.requests.without(oldest);
    }
  }

  private static void removeIdleLocks(Draft draft) {
    for (int i = 0; i < REMOVALS_MAX; i++) {
      boolean old = draft.now - draft.locks.firstIdleSinceMillis() > draft.limits.idleLockMillis();
      boolean tooMany = draft.locks.idle() > draft.limits.idleLocksMax();
      Lock idle = old || tooMany ? draft.locks.longestIdle() : null;
      if (idle == null) {
        return;
      }
      draft.locks = draft.locks.without(idle);
    }
  }

  private static void endWaits(Draft draft, ExpiryStep step) {
    TicketId ticket = draft.tickets.firstDue();
    while (ticket != null
        && draft.rules.due(draft.now, draft.tickets.firstDueMillis())
        && step.take(draft.tickets.locksOf(ticket).size())) {
      endWait(draft, ticket);
      ticket = draft.tickets.firstDue();
    }
  }

  private static void endWait(Draft draft, TicketId ticket) {
    LockGrants.endWait(draft, ticket);
    draft.closeRevision();
  }

  /** The nodes whose acquire requests must end. */
  static List<Server> silentServers(Draft draft) {
    long since = draft.now - draft.limits.serverSilenceMillis();
    return draft.tickets.oldestContactMillis() < since
        ? draft.tickets.silentSince(since)
        : List.of();
  }

  private static void endRequestsOf(Draft draft, Iterable<Server> servers, ExpiryStep step) {
    for (Server server : servers) {
      LockGrants.endRequestsOf(draft, server, step);
      draft.closeRevision();
    }
  }

  private static void timeOutConfirmations(Draft draft, ExpiryStep step) {
    Waiter waiter = draft.tickets.firstConfirming();
    while (waiter != null && isConfirmationDue(draft, waiter) && step.take(1)) {
      timeOutConfirmation(draft, waiter);
      waiter = draft.tickets.firstConfirming();
    }
  }

  static boolean isConfirmationDue(Draft draft, Waiter waiter) {
    return waiter.status() instanceof WaiterStatus.Confirming(long _, long until)
        && draft.rules.due(draft.now, until);
  }

  private static void timeOutConfirmation(Draft draft, Waiter waiter) {
    if (waiter.status() instanceof WaiterStatus.Confirming(long _, long until)) {
      WaiterConfirmation.timedOut(draft, waiter, until - WaiterStatus.CONFIRM_MILLIS);
      draft.closeRevision();
    }
  }

  private static void endDelays(Draft draft, ExpiryStep step) {
    Lock lock = draft.locks.firstDelayed();
    while (lock != null && isDelayDue(draft, lock) && step.take(1)) {
      endDelay(draft, lock);
      lock = draft.locks.firstDelayed();
    }
  }

  static boolean isDelayDue(Draft draft, Lock lock) {
    return lock.closed() && draft.rules.due(draft.now, lock.delayEndMillis());
  }

  private static void endDelay(Draft draft, Lock lock) {
    LockGrants.open(draft, lock);
    draft.closeRevision();
  }

  private static boolean hasDueLease(Draft draft) {
    return draft.rules.due(draft.now, draft.leases.firstDeadlineMillis());
  }

  private static void endLeases(Draft draft, ExpiryStep step) {
    if (hasDueLease(draft) && step.take(0)) {
      draft.deferLeaseRemoval();
      endInOrder(draft, draft.leases.byDeadline(), step);
      draft.removeEndedLeases();
    }
  }

  private static void endLeasesWithLocks(Draft draft, ExpiryStep step) {
    if (hasDueLease(draft)) {
      endInOrder(draft, draft.leases.withLocksByDeadline(), step);
    }
  }

  /** Ending a lease never ends another one or makes it due, so {@code byDeadline} stays valid. */
  private static void endInOrder(Draft draft, MapEntries<?, LeaseId> byDeadline, ExpiryStep step) {
    for (LeaseId id : byDeadline.values()) {
      Lease lease = draft.leases.require(id);
      long items = 1L + lease.keys().size() + lease.locks().size() + lease.waitingFor().size();
      items += SessionCommands.nodesOf(draft, lease);
      if (!draft.rules.due(draft.now, lease.deadlineMillis()) || !step.take(items)) {
        return;
      }
      end(draft, lease);
    }
  }

  private static void end(Draft draft, Lease lease) {
    draft.expiryLagMillis = draft.now - lease.deadlineMillis();
    boolean released = lease.kind() == LeaseKind.RELEASING;
    LeaseCommands.end(draft, lease, released ? LeaseEnd.RELEASED : LeaseEnd.EXPIRED);
    draft.closeRevision();
  }
}
